<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.triadmq</groupId>
        <artifactId>triadmq</artifactId>
        <version>0.9.0</version>
    </parent>

    <artifactId>triadmq-raft-log</artifactId>
    <name>TriadMQ :: raft-log</name>
    <description>A replicated, ordered, durable log: the Raft log is the CommitLog.</description>

    <properties>
        <!-- More than elsewhere: the groups of the integration tests mostly wait, and the broker's build waits for them. -->
        <test.jvms>3</test.jvms>
    </properties>

    <dependencies>
        <dependency><groupId>com.alipay.sofa</groupId><artifactId>jraft-core</artifactId></dependency>
        <dependency><groupId>com.lmax</groupId><artifactId>disruptor</artifactId></dependency>
        <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
        <dependency><groupId>org.jctools</groupId><artifactId>jctools-core</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-codec-base</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-support</artifactId><scope>test</scope></dependency>
    </dependencies>
</project>
