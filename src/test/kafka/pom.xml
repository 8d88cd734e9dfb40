<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!--
    The class path of the broker that tests start in a child process. It is separate from the main POM
    so that the broker's libraries stay off Whence's class path. KafkaLibraries runs
    dependency:build-classpath on it, with kafka.version set to the version of kafka-clients.
  -->
  <groupId>io.whence</groupId>
  <artifactId>whence-test-broker</artifactId>
  <version>0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Whence test broker</name>

  <properties>
    <!-- The broker logs through SLF4J 1.7. -->
    <slf4j.version>1.7.36</slf4j.version>
    <dependency-plugin.version>3.9.0</dependency-plugin.version>
  </properties>

  <dependencies>
    <!-- First, because older releases bring another SLF4J binding. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>${slf4j.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka-tools</artifactId>
      <version>${kafka.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka_2.13</artifactId>
      <version>${kafka.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>${dependency-plugin.version}</version>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- LocalTieredStorage, for the broker matrix. -->
    <profile>
      <id>tiered</id>
      <activation>
        <property>
          <name>kafka.version</name>
          <value>3.9.1</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>org.apache.kafka</groupId>
          <artifactId>kafka-storage</artifactId>
          <version>${kafka.version}</version>
          <classifier>test</classifier>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
