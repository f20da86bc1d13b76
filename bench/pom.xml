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

    <artifactId>triadmq-bench</artifactId>
    <name>TriadMQ :: bench</name>
    <description>Benchmarks: TriadMQ and its peers side by side, JMH for the hot paths.</description>

    <dependencies>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-ops</artifactId></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-client</artifactId></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-databases</artifactId></dependency>
        <dependency>
            <groupId>io.triadmq</groupId><artifactId>triadmq-spring-boot-starter</artifactId><version>${project.version}</version>
            <!-- The servers run from this class path too, with their own protocol and logging jars. -->
            <exclusions>
                <exclusion><groupId>io.triadmq</groupId><artifactId>triadmq-protocol-shaded</artifactId></exclusion>
                <exclusion><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter-logging</artifactId></exclusion>
            </exclusions>
        </dependency>
        <dependency><groupId>org.springframework</groupId><artifactId>spring-jdbc</artifactId></dependency>
        <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId></dependency>
        <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
        <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
        <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
        <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId></dependency>

        <!-- Only to compile the stock client's adapter: it runs in a process of its own with the jars of peers/. -->
        <dependency>
            <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-client</artifactId><version>${rocketmq.version}</version><scope>provided</scope>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
            <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-common</artifactId><version>${rocketmq.version}</version><scope>provided</scope>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
            <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-remoting</artifactId><version>${rocketmq.version}</version><scope>provided</scope>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <!-- Likewise for Kafka's client, in the version of peers/kafka. -->
        <dependency>
            <groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>4.4.0</version><scope>provided</scope>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <!-- Likewise for the gRPC SDK. It must stay last: it has classes of the same names as the broker's. -->
        <dependency>
            <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-client-java</artifactId><version>5.2.2</version><scope>provided</scope>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <configuration>
                    <annotationProcessorPaths combine.children="append">
                        <path><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></path>
                    </annotationProcessorPaths>
                </configuration>
            </plugin>
            <!-- The class path of bench/run: everything that this module needs, in one directory. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>libraries</id>
                        <phase>${release.phase}</phase>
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
