<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>distribution</id>
  <formats>
    <format>dir</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>

  <dependencySets>
    <dependencySet>
      <outputDirectory>lib</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <useTransitiveFiltering>true</useTransitiveFiltering>
      <includes>
        <include>io.perigee:perigee-server</include>
      </includes>
    </dependencySet>
    <dependencySet>
      <outputDirectory>perf</outputDirectory>
      <useProjectArtifact>false</useProjectArtifact>
      <useTransitiveFiltering>true</useTransitiveFiltering>
      <excludes>
        <exclude>io.perigee:perigee-server</exclude>
      </excludes>
    </dependencySet>
  </dependencySets>

  <fileSets>
    <fileSet>
      <directory>${root.dir}/scripts</directory>
      <outputDirectory>bin</outputDirectory>
      <includes>
        <include>perigee</include>
      </includes>
    </fileSet>
    <fileSet>
      <directory>${root.dir}/scripts/support</directory>
      <outputDirectory>bin</outputDirectory>
      <includes>
        <include>java.sh</include>
        <include>compiler-commands</include>
      </includes>
    </fileSet>
  </fileSets>
  <files>
    <file>
      <source>${root.dir}/LICENSE</source>
    </file>
    <file>
      <source>${root.dir}/THIRD-PARTY.md</source>
    </file>
    <file>
      <source>${root.dir}/CHANGELOG.md</source>
    </file>
  </files>
</assembly>
