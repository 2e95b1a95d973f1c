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
  <artifactId>simtools</artifactId>
  <name>Jangada simtools</name>
  <description>The commands of the simulator, the model checker and mutation testing, and the simulated fault tests. Not published.</description>
  <properties>
    <!-- Tests run seeds and mutants, each with the disks of up to seven members in memory. -->
    <test.heap>2g</test.heap>
  </properties>
  <dependencies>
    <!-- Other modules need this only to compile. This one also needs it at run time, to compile mutants. -->
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>sim</artifactId></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>backup</artifactId></dependency>
    <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>io.jangada</groupId><artifactId>kubernetes</artifactId></dependency>
    <!-- The simulator has a source of its own, and needs no network. -->
    <dependency>
      <groupId>io.jangada</groupId>
      <artifactId>standby</artifactId>
      <exclusions>
        <exclusion><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <!-- Adds the harness of the log, which the tests of node share. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>wal-harness</id>
            <phase>generate-sources</phase>
            <goals><goal>add-source</goal></goals>
            <configuration>
              <sources><source>../testing/src/main/java</source></sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
      </plugin>
      <!-- KnownMutantsTest loads an agent into its own JVM. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>${test.jvm} -Djdk.attach.allowAttachSelf=true -XX:+EnableDynamicAgentLoading</argLine>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
