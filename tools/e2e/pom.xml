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
  <artifactId>e2e</artifactId>
  <name>Jangada end-to-end tests</name>
  <description>Tests of the built server with real processes, disks, networks and third-party clients.</description>
  <properties>
    <skipTests>${skip.adapters}</skipTests>
    <test.tier>1</test.tier>
    <!-- This module has only tests, and javac would warn about the missing directory of main classes. -->
    <xlint>-Xlint:all,-processing,-classfile,-exports,-missing-explicit-ctor,-path</xlint>
  </properties>
  <dependencies>
    <dependency><groupId>io.jangada</groupId><artifactId>server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>examples</artifactId><scope>test</scope></dependency>
    <!-- Provides the linearizability checker for client histories. -->
    <dependency><groupId>io.jangada</groupId><artifactId>sim</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>test-fixtures</id>
            <phase>generate-test-sources</phase>
            <goals><goal>add-test-source</goal></goals>
            <configuration>
              <sources><source>../testing/src/main/cluster</source><source>../testing/src/test/tls</source><source>../testing/src/test/backup</source><source>../testing/src/test/server</source></sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
