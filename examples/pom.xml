<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.perigee</groupId>
    <artifactId>perigee-parent</artifactId>
    <version>0.3.0</version>
  </parent>

  <artifactId>perigee-examples</artifactId>
  <name>Perigee: examples</name>
  <description>Programs to begin with. They need nothing but the client.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <test.compiler.level>1</test.compiler.level>
    <!-- Several threads step the simulated brokers in turn, which the Disruptor asserts against. -->
    <argLine>-da:com.lmax.disruptor...</argLine>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- The test starts a server for them in its own process. -->
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-server</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The simulator, for the tests of the classic API. -->
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-core</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-journal</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-transport-aeron</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
