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
  <artifactId>sim</artifactId>
  <name>Jangada sim</name>
  <description>The deterministic simulator, with a testkit for the state machines of applications.</description>
  <properties>
    <!-- Tests run two seeds at a time, each with the disks of up to seven members in memory, and have used 0.8 GiB. -->
    <test.heap>2g</test.heap>
  </properties>
  <dependencies>
    <dependency><groupId>io.jangada</groupId><artifactId>node</artifactId></dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- Adds the trace formatter, so that scenarios are written in the format that the tests of raft run. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>shared-sources</id>
            <phase>generate-sources</phase>
            <goals><goal>add-source</goal></goals>
            <configuration>
              <sources><source>../raft/src/trace/java</source></sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
