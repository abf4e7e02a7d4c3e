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
  <artifactId>starling-shedlock</artifactId>
  <name>Starling :: ShedLock</name>
  <description>A lock provider for ShedLock that keeps the locks in the swarm</description>

  <!-- Its tests are in the Spring Boot starter, which uses it and has a JVM for them. -->
  <dependencies>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling</artifactId>
    </dependency>
    <dependency>
      <!-- Optional, so that the Spring Boot starter does not add it to each application. -->
      <groupId>net.javacrumbs.shedlock</groupId>
      <artifactId>shedlock-core</artifactId>
      <version>${shedlock.version}</version>
      <optional>true</optional>
    </dependency>
  </dependencies>
</project>
