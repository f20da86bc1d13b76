<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.triadmq</groupId>
        <artifactId>triadmq</artifactId>
        <version>0.9.0</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>triadmq-test-support</artifactId>
    <name>TriadMQ :: test support</name>
    <description>Waits, ports, a TCP relay and a file system with faults, for the tests of all modules.</description>

    <properties>
        <maven.deploy.skip>true</maven.deploy.skip>
    </properties>

    <dependencies>
        <!-- Only Waiter and PropertySeed need them. The parent POM gives them to the tests of every module. -->
        <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>provided</scope></dependency>
    </dependencies>
</project>
