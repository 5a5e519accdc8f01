<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.perigee</groupId>
    <artifactId>perigee-parent</artifactId>
    <version>0.3.0</version>
  </parent>

  <artifactId>perigee-faultlab</artifactId>
  <name>Perigee: faultlab</name>
  <description>The machine that tries to break Perigee. Run from a checkout; not part of the distribution.</description>

  <properties>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <maven.javadoc.skip>true</maven.javadoc.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-perf</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- The simulated storage is what most experiments break. -->
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-journal</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
    </dependency>
    <!-- The simulation is one of the experiments that planted bugs must not survive. -->
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-core</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-transport-aeron</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-client</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
    </dependency>
    <!-- The client's tests against simulated brokers catch planted bugs, too. -->
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-testkit</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-testkit</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>compile</scope>
    </dependency>
    <!-- The architecture tests. -->
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-perf</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.perigee</groupId>
      <artifactId>perigee-examples</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.opentracing</groupId>
      <artifactId>opentracing-mock</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <!-- Jars of another version would stay on the class path. -->
          <execution>
            <id>remove-old-jars</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>rm</executable>
              <arguments>
                <argument>-rf</argument>
                <argument>${project.build.directory}/faultlab/lib</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>faultlab</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <finalName>faultlab</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <descriptors>
                <descriptor>src/assembly/faultlab.xml</descriptor>
              </descriptors>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
