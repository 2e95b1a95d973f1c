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
  <artifactId>database</artifactId>
  <name>Jangada database</name>
  <description>The key-value store as a replicated state machine.</description>
  <dependencies>
    <dependency><groupId>io.jangada</groupId><artifactId>node</artifactId></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>kv</artifactId></dependency>
  </dependencies>

</project>
