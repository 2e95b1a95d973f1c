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
  <artifactId>rules</artifactId>
  <name>Jangada rules</name>
  <description>Tests that enforce the design rules: architecture, source conventions and API compatibility.</description>
  <properties>
    <!-- This module has only tests, and javac would warn about the missing directory of main classes. -->
    <xlint>-Xlint:all,-processing,-classfile,-path</xlint>
    <!-- The adapters are tested sooner than the core modules, so these tests run with them. -->
    <skipTests>${skip.adapters}</skipTests>
    <!-- The imported classes of all modules stay in memory. -->
    <test.heap>2g</test.heap>
    <test.tier>1</test.tier>
  </properties>
  <dependencies>
    <dependency><groupId>io.jangada</groupId><artifactId>server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>cli</artifactId><scope>test</scope></dependency>
    <!-- These dependencies only order the build: the rules read class files from the modules' directories. -->
    <dependency><groupId>io.jangada</groupId><artifactId>bench</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>examples</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>micrometer</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>playground</artifactId><version>${project.version}</version><scope>test</scope></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>rocksdb</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>simtools</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>io.jangada</groupId><artifactId>spring</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <!-- Provides Maven's ordering of version numbers. -->
    <dependency><groupId>org.apache.maven</groupId><artifactId>maven-artifact</artifactId><version>3.10.3</version><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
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
