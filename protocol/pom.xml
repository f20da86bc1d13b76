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

    <artifactId>triadmq-protocol</artifactId>
    <name>TriadMQ :: protocol</name>
    <description>The RocketMQ remoting protocol: frames, messages, bodies, and a Netty transport.</description>

    <dependencies>
        <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-codec-base</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
        <!-- Without the native part NIO is used; with it a connection costs fewer system calls and less garbage. -->
        <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope></dependency>
        <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope></dependency>
        <!-- BoringSSL. Other platforms use the JDK's TLS. -->
        <dependency>
            <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-x86_64</classifier><scope>runtime</scope>
            <!-- Its POM asks for the libraries of all platforms. -->
            <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
            <groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><classifier>linux-aarch_64</classifier><scope>runtime</scope>
            <exclusions><exclusion><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId></exclusion></exclusions>
        </dependency>
        <!-- For message bodies; the same libraries as in stock clients. -->
        <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
        <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
        <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
        <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-support</artifactId><scope>test</scope></dependency>
    </dependencies>

    <profiles>
        <!-- The sources and Javadoc jars, which are published with triadmq-protocol-shaded. The quick build leaves them out. -->
        <profile>
            <id>published</id>
            <activation><property><name>!quick</name></property></activation>
            <build>
                <plugins>
                    <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-source-plugin</artifactId></plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-javadoc-plugin</artifactId>
                        <configuration>
                            <!-- Plumbing. Outside "internal" it is released, so the API check still covers it. -->
                            <sourceFileExcludes>
                                <exclude>**/internal/**</exclude>
                                <exclude>**/protocol/budget/**</exclude>
                                <exclude>**/protocol/env/**</exclude>
                                <exclude>**/protocol/text/**</exclude>
                                <exclude>**/protocol/transport/**</exclude>
                            </sourceFileExcludes>
                        </configuration>
                    </plugin>
                    <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId></plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
