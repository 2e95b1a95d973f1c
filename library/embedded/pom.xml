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
  <artifactId>embedded</artifactId>
  <name>Jangada embedded</name>
  <description>A Raft member for applications: storage, network and TLS behind one builder.</description>
  <properties>
    <skipTests>${skip.adapters}</skipTests>
    <test.forks>${waiting.forks}</test.forks>
    <test.tier>1</test.tier>
  </properties>
  <dependencies>
    <dependency><groupId>io.jangada</groupId><artifactId>transport</artifactId></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>tls</artifactId></dependency>
  </dependencies>
  <profiles>
    <!-- The test cluster uses package-private code, so it is compiled here. Applications get it as a jar of its own. -->
    <profile>
      <id>libraries</id>
      <activation><property><name>libraries</name></property></activation>
      <properties>
        <test-cluster.classes>**/RaftTest*,**/TestWaits*,**/Loopback*</test-cluster.classes>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-jar-plugin</artifactId>
            <configuration>
              <excludes>${test-cluster.classes}</excludes>
            </configuration>
            <executions>
              <execution>
                <id>test-cluster</id>
                <goals><goal>jar</goal></goals>
                <configuration>
                  <classifier>test-cluster</classifier>
                  <includes>${test-cluster.classes},META-INF/LICENSE</includes>
                  <excludes combine.self="override"/>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
