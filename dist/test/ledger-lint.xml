<?xml version="1.0" encoding="UTF-8"?>
<!-- Compiles the tutorial's project with the parent's Error Prone, which would clutter that project's own pom. -->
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
  <artifactId>ledger-lint</artifactId>

  <dependencies>
    <dependency><groupId>io.jangada</groupId><artifactId>embedded</artifactId></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>embedded</artifactId><version>${project.version}</version><classifier>test-cluster</classifier><scope>test</scope></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>sim</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <sourceDirectory>../../examples/ledger/src/main/java</sourceDirectory>
    <testSourceDirectory>../../examples/ledger/src/test/java</testSourceDirectory>
    <plugins>
      <!-- The tutorial's tests do not use the support that the modules share. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution><id>end-to-end-sources</id><phase>none</phase></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
