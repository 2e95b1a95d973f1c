<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: an application that imports this would otherwise get Jangada's versions of gRPC, protobuf and JUnit. -->
  <groupId>io.jangada</groupId>
  <artifactId>bom</artifactId>
  <version>0.9.0</version>
  <packaging>pom</packaging>
  <name>Jangada BOM</name>
  <description>The versions of Jangada's libraries, to import in dependencyManagement.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>
  <developers>
    <developer><name>Jangada maintainers</name></developer>
  </developers>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.jangada</groupId><artifactId>api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.jangada</groupId><artifactId>client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.jangada</groupId><artifactId>database</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.jangada</groupId><artifactId>embedded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.jangada</groupId><artifactId>embedded</artifactId><version>${project.version}</version><classifier>test-cluster</classifier></dependency>
      <dependency><groupId>io.jangada</groupId><artifactId>kv</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.jangada</groupId><artifactId>micrometer</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.jangada</groupId><artifactId>node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.jangada</groupId><artifactId>raft</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.jangada</groupId><artifactId>raft-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.jangada</groupId><artifactId>rocksdb</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.jangada</groupId><artifactId>sim</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.jangada</groupId><artifactId>spring</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.jangada</groupId><artifactId>tls</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.jangada</groupId><artifactId>transport</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>
</project>
