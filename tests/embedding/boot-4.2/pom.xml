<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.canvass</groupId>
    <artifactId>canvass-embedding-tests</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>
  <artifactId>canvass-embedding-tests-boot-4.2</artifactId>
  <name>Canvass in Spring Boot 4.2</name>
  <description>The first release of Boot 4.2. The other modules test the one that the service is built with.</description>

  <properties>
    <spring-boot.version>4.2.0</spring-boot.version>
  </properties>
</project>
