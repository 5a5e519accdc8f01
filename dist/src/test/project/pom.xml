<?xml version="1.0" encoding="UTF-8"?>
<!-- scripts/test-install builds this project against the repository in the tarball. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>tarball-user</artifactId>
  <version>1</version>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <argLine>--add-opens java.base/jdk.internal.misc=ALL-UNNAMED</argLine>
  </properties>

  <repositories>
    <repository>
      <id>perigee</id>
      <url>file://${perigee.home}/repository</url>
    </repository>
  </repositories>

  <dependencies>
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-client</artifactId>
      <version>${perigee.version}</version>
    </dependency>
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-testkit</artifactId>
      <version>${perigee.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>6.1.3</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <!-- The build is offline, so these are the versions of Perigee's own build. -->
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
      </plugin>
    </plugins>
  </build>
</project>
