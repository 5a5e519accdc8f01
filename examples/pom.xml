<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.perigee</groupId>
    <artifactId>perigee-parent</artifactId>
    <version>0.5.0</version>
  </parent>

  <artifactId>perigee-examples</artifactId>
  <name>Perigee: examples</name>
  <description>Programs to begin with. They need nothing but the client.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
    <test.forks>${test.forks.waiting}</test.forks>
    <test.order>alphabetical</test.order>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-testkit</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-transport-aeron</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.opentracing</groupId>
      <artifactId>opentracing-mock</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>test-fixtures</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
