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

    <artifactId>triadmq-test-databases</artifactId>
    <name>TriadMQ :: test databases</name>
    <description>Starts PostgreSQL, PgBouncer, MariaDB and MySQL for the tests and benchmarks of this project.</description>

    <properties>
        <maven.deploy.skip>true</maven.deploy.skip>
    </properties>

    <dependencies>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-support</artifactId></dependency>
        <!-- Only ConnectionPool needs these. A module that uses it declares them itself. -->
        <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><optional>true</optional></dependency>
        <dependency><groupId>com.alibaba</groupId><artifactId>druid</artifactId><optional>true</optional></dependency>
        <dependency><groupId>org.apache.commons</groupId><artifactId>commons-dbcp2</artifactId><optional>true</optional></dependency>
        <dependency><groupId>org.apache.tomcat</groupId><artifactId>tomcat-jdbc</artifactId><optional>true</optional></dependency>
        <dependency><groupId>org.springframework</groupId><artifactId>spring-jdbc</artifactId><optional>true</optional></dependency>
    </dependencies>
</project>
