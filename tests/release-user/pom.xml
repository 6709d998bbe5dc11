<?xml version="1.0" encoding="UTF-8"?>
<!-- A user's project. bin/test-release builds a copy of it against a release's Maven bundle. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.0</version>
    <relativePath/>
  </parent>
  <groupId>demo</groupId>
  <artifactId>user</artifactId>

  <repositories>
    <repository>
      <id>bundle</id>
      <url>${bundle}</url>
    </repository>
  </repositories>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.canvass</groupId>
        <artifactId>canvass-bom</artifactId>
        <version>${canvass.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.canvass</groupId>
      <artifactId>canvass-spring-boot-starter</artifactId>
    </dependency>
    <!-- These two must only resolve. -->
    <dependency>
      <groupId>io.canvass</groupId>
      <artifactId>canvass-raft</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.canvass</groupId>
      <artifactId>canvass-test</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>user</finalName>
    <sourceDirectory>app</sourceDirectory>
    <plugins>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>
</project>
