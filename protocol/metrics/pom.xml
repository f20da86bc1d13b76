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

    <artifactId>triadmq-metrics</artifactId>
    <name>TriadMQ :: metrics</name>
    <description>Tells Prometheus what a server measures.</description>

    <properties>
        <!-- Too few tests to pay for the start of a second JVM. -->
        <test.jvms>1</test.jvms>
    </properties>

    <dependencies>
        <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
        <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exporter-common</artifactId></dependency>
        <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-model</artifactId></dependency>
    </dependencies>
</project>
