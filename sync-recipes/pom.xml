<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.distsync</groupId>
    <artifactId>distsync-parent</artifactId>
    <version>0.9.0</version>
  </parent>

  <artifactId>sync-recipes</artifactId>
  <name>sync-recipes</name>
  <description>Locks, semaphores, counters, elections, a registry, shards, jobs, caches, configuration, events and backups on the service.</description>

  <properties>
    <failIfNoTests>${test.required}</failIfNoTests>
    <!-- Many tests here wait for timers. -->
    <test.forks>4</test.forks>
    <!-- The conformance class of a store runs for minutes. In this order, these classes start early. -->
    <surefire.runOrder>alphabetical</surefire.runOrder>
    <failsafe.runOrder>alphabetical</failsafe.runOrder>
    <!-- The test kit checks its own sources. -->
    <error-prone.excluded>.*/(generated-(test-)?sources|sync-test-kit/src)/.*</error-prone.excluded>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.distsync</groupId>
      <artifactId>sync-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>tools.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <!-- Relocated into the jar and absent from the published POM. -->
    <dependency>
      <groupId>com.github.ben-manes.caffeine</groupId>
      <artifactId>caffeine</artifactId>
    </dependency>
    <dependency>
      <groupId>io.lettuce</groupId>
      <artifactId>lettuce-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-clients</artifactId>
      <scope>test</scope>
    </dependency>

    <dependency>
      <groupId>io.distsync</groupId>
      <artifactId>sync-core</artifactId>
      <classifier>tests</classifier>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.distsync</groupId>
      <artifactId>sync-test-support</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.distsync</groupId>
      <artifactId>sync-test-kafka</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit-junit5</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jetbrains.kotlin</groupId>
      <artifactId>kotlin-stdlib</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Messages as cache keys. Spring Boot 4.0 does not manage this version. -->
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
      <version>4.35.1</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The test kit depends on this module, so these tests compile its sources instead of depending on it. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>test-kit-sources</id>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>../sync-test-kit/src/recipes/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- The tests of the other modules use the fixtures and the suites in the tests jar. -->
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <!-- Not the tests jar: its packages are those of the library, so it belongs on the class path. -->
            <id>default-jar</id>
            <configuration>
              <!-- Otherwise a second build would shade the shaded jar. -->
              <forceCreation>true</forceCreation>
              <archive>
                <manifestEntries>
                  <Automatic-Module-Name>io.distsync.recipes</Automatic-Module-Name>
                </manifestEntries>
              </archive>
            </configuration>
          </execution>
          <execution>
            <id>tests-jar</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <!-- sync-raft resolves this jar even with -Dmaven.test.skip. -->
              <skip>false</skip>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Spring Boot changes its cache provider if it finds Caffeine. The jar is not minimized, because Caffeine loads
             classes by name. -->
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>relocate-caffeine</id>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <artifactSet>
                <includes>
                  <include>com.github.ben-manes.caffeine:caffeine</include>
                </includes>
              </artifactSet>
              <relocations>
                <relocation>
                  <pattern>com.github.benmanes.caffeine</pattern>
                  <shadedPattern>io.distsync.internal.caffeine</shadedPattern>
                </relocation>
              </relocations>
              <filters>
                <filter>
                  <artifact>com.github.ben-manes.caffeine:caffeine</artifact>
                  <excludes>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>module-info.class</exclude>
                  </excludes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <executions>
              <execution>
                <id>test-sources</id>
                <goals>
                  <goal>test-jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
