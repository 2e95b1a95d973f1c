<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.jangada</groupId>
    <artifactId>jangada</artifactId>
    <version>0.9.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>standby</artifactId>
  <name>Jangada standby</name>
  <description>Keeps a cluster equal to another one, until it is promoted. Not published.</description>
  <properties>
    <skipTests>${skip.adapters}</skipTests>
    <test.tier>1</test.tier>
  </properties>
  <dependencies>
    <dependency><groupId>io.jangada</groupId><artifactId>backup</artifactId></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>tls</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
  </dependencies>
</project>
