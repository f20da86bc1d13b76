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

    <artifactId>triadmq-client</artifactId>
    <name>TriadMQ :: client</name>
    <description>The Java client: producers and consumers that fail over by themselves.</description>

    <properties>
        <!-- More than elsewhere: the tests mostly wait for timeouts. -->
        <test.jvms>3</test.jvms>
    </properties>

    <dependencies>
        <!-- The client is compiled and tested with the first. Applications get the second, which has the same API. -->
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-protocol</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-protocol-shaded</artifactId></dependency>
        <!-- Only for those who want spans and have it anyway. -->
        <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId><optional>true</optional></dependency>
        <!-- Only for applications that use MicrometerMetrics. -->
        <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><optional>true</optional></dependency>
        <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-trace</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><scope>test</scope></dependency>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-support</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <archive><manifestEntries><Automatic-Module-Name>io.triadmq.client</Automatic-Module-Name></manifestEntries></archive>
                </configuration>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- The published POM, and the sources and Javadoc jars. The quick build of the triad script leaves them out. -->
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
                            <!-- Plumbing, which applications do not need. -->
                            <sourceFileExcludes>
                                <exclude>**/internal/**</exclude>
                                <exclude>**/client/route/**</exclude>
                                <exclude>**/BatchLimit.java</exclude>
                                <exclude>**/HalfProducer.java</exclude>
                                <exclude>**/OpenMarks.java</exclude>
                            </sourceFileExcludes>
                        </configuration>
                    </plugin>
                    <plugin><groupId>org.codehaus.mojo</groupId><artifactId>flatten-maven-plugin</artifactId></plugin>
                    <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId></plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
