<?xml version="1.0" encoding="UTF-8"?>
<!--
    RocketMQ's gRPC SDK for Java, with exactly the libraries that its own POM asks for. Its classes in apache.rocketmq.v2 have
    the names of the broker's but another protobuf, so it runs only in a JVM of its own, from target/lib and target/classes.
-->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <groupId>io.triadmq.clients</groupId>
    <artifactId>grpc-sdk-5.2.2</artifactId>
    <version>0.9.0</version>
    <name>TriadMQ :: chaos-tests :: gRPC SDK 5.2.2</name>

    <properties>
        <maven.compiler.release>25</maven.compiler.release>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    </properties>

    <dependencies>
        <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-client-java</artifactId><version>5.2.2</version></dependency>
    </dependencies>

    <build>
        <plugins>
            <!-- Or ./mvnw spotless:apply, which a failed format check asks for, would stop here. -->
            <plugin><groupId>com.diffplug.spotless</groupId><artifactId>spotless-maven-plugin</artifactId><version>3.12.0</version></plugin>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <version>3.16.0</version>
                <executions>
                    <execution>
                        <id>default-compile</id>
                        <!-- The bodies of the chaos harness come from the driver of the remoting clients. -->
                        <configuration>
                            <compileSourceRoots>
                                <root>${project.basedir}/src/main/java</root>
                                <root>${project.basedir}/../driver/src/main/java</root>
                            </compileSourceRoots>
                            <includes><include>sdk/**/*.java</include><include>stock/TestBody.java</include></includes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.7.0</version></plugin>
            <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.5.1</version></plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <version>3.11.0</version>
                <executions>
                    <execution>
                        <id>client-libraries</id>
                        <phase>process-classes</phase>
                        <goals><goal>copy-dependencies</goal></goals>
                        <configuration>
                            <includeScope>runtime</includeScope>
                            <outputDirectory>${project.build.directory}/lib</outputDirectory>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
