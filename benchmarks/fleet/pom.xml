<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.starling</groupId>
    <artifactId>starling-benchmarks</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>starling-benchmarks-fleet</artifactId>
  <name>Starling :: benchmarks :: fleet</name>
  <description>The reference fleet: real bases, and thousands of stand-ins for vehicles</description>

  <dependencies>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-swarm</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-discovery</artifactId>
    </dependency>
    <!-- TLS for the stand-ins. The bases use that of the JDK. -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-boringssl-static</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- For the native provider of "starling node". -->
    <dependency>
      <groupId>dev.starling</groupId>
      <artifactId>starling-app</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>
</project>
