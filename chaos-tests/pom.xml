<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.triadmq</groupId>
        <artifactId>triadmq</artifactId>
        <version>0.1.0-SNAPSHOT</version>
    </parent>

    <artifactId>triadmq-chaos-tests</artifactId>
    <name>TriadMQ :: chaos-tests</name>
    <description>Real processes, real faults, stock clients: what is promised is tested here.</description>

    <properties>
        <!-- Stock clients are tested in every build: together they take about a minute. -->
        <excluded.test.groups>chaos,long</excluded.test.groups>
    </properties>

    <dependencies>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-ops</artifactId></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-client</artifactId></dependency>
        <dependency><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId></dependency>
        <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
        <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <resources>
            <resource><directory>src/main/resources</directory></resource>
            <resource><directory>scenarios</directory><targetPath>scenarios</targetPath></resource>
        </resources>
        <testResources>
            <testResource><directory>src/test/resources</directory></testResource>
            <!-- Captured frames, which the fuzzer mutates. -->
            <testResource>
                <directory>../protocol/src/test/resources</directory>
                <includes><include>frames/**</include></includes>
            </testResource>
        </testResources>
        <plugins>
            <!-- bin/triad adds these to the libraries of ops: what only the harness needs is no part of a release. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>own-libraries</id>
                        <phase>prepare-package</phase>
                        <goals><goal>copy-dependencies</goal></goals>
                        <configuration>
                            <includeArtifactIds>HdrHistogram</includeArtifactIds>
                            <stripVersion>true</stripVersion>
                            <outputDirectory>${project.build.directory}/lib</outputDirectory>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!--
            Tests start these clients in JVMs of their own. Naming them here only has them built first; nothing of theirs
            comes onto the class path. The quick build of the commands does without.
        -->
        <profile>
            <id>stock-clients</id>
            <activation><property><name>!quick</name></property></activation>
            <dependencies>
                <dependency>
                    <groupId>io.triadmq.clients</groupId>
                    <artifactId>stock-client-4.3.2</artifactId>
                    <version>0.1.0-SNAPSHOT</version>
                    <type>pom</type>
                    <scope>test</scope>
                    <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
                </dependency>
                <dependency>
                    <groupId>io.triadmq.clients</groupId>
                    <artifactId>stock-client-4.9.8</artifactId>
                    <version>0.1.0-SNAPSHOT</version>
                    <type>pom</type>
                    <scope>test</scope>
                    <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
                </dependency>
                <dependency>
                    <groupId>io.triadmq.clients</groupId>
                    <artifactId>stock-client-5.5.0</artifactId>
                    <version>0.1.0-SNAPSHOT</version>
                    <type>pom</type>
                    <scope>test</scope>
                    <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
                </dependency>
                <dependency>
                    <groupId>io.triadmq.clients</groupId>
                    <artifactId>stock-mqadmin-5.5.0</artifactId>
                    <version>0.1.0-SNAPSHOT</version>
                    <type>pom</type>
                    <scope>test</scope>
                    <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
