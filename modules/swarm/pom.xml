<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.starling</groupId>
    <artifactId>starling-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>starling-swarm</artifactId>
  <name>Starling :: swarm</name>
  <description>The API of Starling, which connects JVM and BEAM nodes to one swarm</description>

  <dependencies>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-core</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-erldist</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-journal</artifactId>
    </dependency>
    <dependency>
      <!-- Only for JacksonCodec. -->
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
      <version>${jackson.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-erldist</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- Records the commit, or the property starling.commit. Neither Git nor a repository is required. -->
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>commit</id>
            <!-- The plugin resolves the dependencies of tests, which do not exist earlier. -->
            <phase>test-compile</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property file="${project.basedir}/archive.properties"/>
                <condition property="starling.commit" value="${archived.commit}">
                  <matches string="${archived.commit}" pattern="^[0-9a-f]+$"/>
                </condition>
                <!-- Names the repository, or Git would find that of another project around these sources. -->
                <exec executable="git" failifexecutionfails="false" outputproperty="starling.commit" errorproperty="git.error">
                  <arg value="--git-dir=${project.basedir}/../../.git"/>
                  <arg line="rev-parse --verify HEAD"/>
                </exec>
                <property name="starling.commit" value=""/>
                <echo file="${project.build.directory}/commit.properties" message="commit=${starling.commit}"/>
                <!-- Only a change makes the jar outdated. -->
                <property name="folder" value="${project.build.outputDirectory}/dev/starling/swarm/internal"/>
                <copy todir="${folder}" overwrite="true">
                  <fileset file="${project.build.directory}/commit.properties">
                    <different targetdir="${folder}"/>
                  </fileset>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <!-- Tests may use JDK modules that the library does not need. -->
              <useModulePath>false</useModulePath>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
