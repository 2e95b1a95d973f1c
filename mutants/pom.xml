<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.jangada</groupId>
    <artifactId>jangada</artifactId>
    <version>0.7.0</version>
  </parent>
  <artifactId>mutants</artifactId>
  <name>Jangada mutants</name>
  <description>Checks that every mutant of sim/mutants is killed.</description>
  <properties>
    <test.heap>2g</test.heap>
    <!-- One test runs all mutants. -->
    <one.test.seconds.max>3600</one.test.seconds.max>
    <!-- This module has only tests, and javac would warn about the missing directory of main classes. -->
    <xlint>-Xlint:all,-processing,-classfile,-path</xlint>
  </properties>
  <dependencies>
    <dependency><groupId>io.jangada</groupId><artifactId>sim</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>${test.jvm} -Djdk.attach.allowAttachSelf=true -XX:+EnableDynamicAgentLoading</argLine>
        </configuration>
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
