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
  <artifactId>cli</artifactId>
  <name>Jangada command line</name>
  <description>The client commands, the demo, and the tools for data directories and backups.</description>
  <properties>
    <skipTests>${skip.adapters}</skipTests>
    <test.forks>${waiting.forks}</test.forks>
    <test.tier>1</test.tier>
    <test.headers>-XX:+UseCompactObjectHeaders</test.headers>
  </properties>
  <dependencies>
    <dependency><groupId>io.jangada</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <!-- The launcher adds the server's jars only for the commands that need them, so that the others start quickly. -->
    <dependency><groupId>io.jangada</groupId><artifactId>server</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>examples</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>sim</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <configuration>
          <!-- Maven takes some of the server's Netty jars for runtime dependencies. The client has its own, shaded Netty. -->
          <excludeGroupIds>io.netty</excludeGroupIds>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>test-fixtures</id>
            <phase>generate-test-sources</phase>
            <goals><goal>add-test-source</goal></goals>
            <configuration>
              <sources><source>../../tools/testing/src/test/tls</source><source>../../tools/testing/src/test/backup</source><source>../../tools/testing/src/test/frontend</source><source>../../tools/testing/src/test/server</source><source>../../tools/testing/src/test/member</source><source>../../tools/testing/src/test/client</source></sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
