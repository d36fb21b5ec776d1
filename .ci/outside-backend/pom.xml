<?xml version="1.0" encoding="UTF-8"?>
<!-- A backend outside this build. .ci/check-release sets the properties and builds a copy of it. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>example</groupId>
  <artifactId>backend</artifactId>
  <version>1</version>

  <properties>
    <maven.compiler.source>17</maven.compiler.source>
    <maven.compiler.target>17</maven.compiler.target>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.distsync</groupId>
      <artifactId>sync-core</artifactId>
      <version>${distsync.version}</version>
    </dependency>
    <dependency>
      <groupId>io.distsync</groupId>
      <artifactId>sync-test-kit</artifactId>
      <version>${distsync.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <repositories>
    <repository>
      <id>staging</id>
      <url>${distsync.repository}</url>
    </repository>
  </repositories>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.6.1</version>
      </plugin>
    </plugins>
  </build>
</project>
