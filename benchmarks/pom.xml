<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.starling</groupId>
    <artifactId>starling-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>starling-benchmarks</artifactId>
  <packaging>pom</packaging>
  <name>Starling :: benchmarks</name>
  <description>Comparisons with other libraries; see docs/reference/performance.md</description>

  <!-- Each library has its own module, because they need different releases of Netty. -->
  <modules>
    <module>workload</module>
    <module>runner</module>
    <module>starling</module>
    <module>store</module>
    <module>pekko</module>
    <module>jgroups</module>
    <module>scalecube</module>
    <module>hazelcast</module>
    <module>leader</module>
    <module>links</module>
    <module>counter</module>
    <module>fleet</module>
  </modules>

  <properties>
    <jmh.version>1.37</jmh.version>
    <!-- From the Debian package erlang-jinterface. The release on Maven Central cannot connect to OTP 25. -->
    <jinterface.jar>/usr/share/java/OtpErlang.jar</jinterface.jar>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.starling</groupId>
        <artifactId>starling-benchmarks-workload</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <finalName>benchmark</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>lib</id>
            <phase>package</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <useBaseVersion>true</useBaseVersion>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-install-plugin</artifactId>
        <configuration>
          <skip>true</skip>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-deploy-plugin</artifactId>
        <configuration>
          <skip>true</skip>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>jinterface</id>
      <activation>
        <file>
          <exists>/usr/share/java/OtpErlang.jar</exists>
        </file>
      </activation>
      <modules>
        <module>jinterface</module>
      </modules>
    </profile>
  </profiles>
</project>
