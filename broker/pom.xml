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

    <artifactId>triadmq-broker</artifactId>
    <name>TriadMQ :: broker</name>
    <description>A member of a broker group: Raft log, RocksDB index, request handlers.</description>

    <properties>
        <!-- More than elsewhere: the groups of the integration tests mostly wait, and little is built beside this module. -->
        <test.jvms>4</test.jvms>
    </properties>

    <dependencies>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-protocol</artifactId></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-metrics</artifactId></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-raft-log</artifactId></dependency>
        <dependency><groupId>org.jctools</groupId><artifactId>jctools-core</artifactId></dependency>
        <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
        <dependency><groupId>io.protostuff</groupId><artifactId>protostuff-core</artifactId></dependency>
        <dependency><groupId>io.protostuff</groupId><artifactId>protostuff-runtime</artifactId></dependency>
        <dependency><groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-proto</artifactId></dependency>
        <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
        <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
        <dependency>
            <groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId>
            <!-- Messages of Google's own APIs, which nothing here uses. -->
            <exclusions><exclusion><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId></exclusion></exclusions>
        </dependency>
        <!-- gRPC asks for the Android flavour. -->
        <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>${guava.version}</version></dependency>
        <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId></dependency>
        <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId></dependency>
        <!-- The SDK loads it for web identities and assumed roles, as on EKS. -->
        <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><scope>runtime</scope></dependency>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
        <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-nameserver</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-client</artifactId><scope>test</scope></dependency>

        <!-- Our filters are compared with the stock ones. -->
        <dependency>
            <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-filter</artifactId><version>${rocketmq.version}</version><scope>test</scope>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-support</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <!-- The fixture for real nodes, for the tests of ops. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <id>test-helpers</id>
                        <goals><goal>test-jar</goal></goals>
                        <configuration>
                            <!-- Maven resolves the test dependencies of ops even with -Dmaven.test.skip. The jar is empty then. -->
                            <skip>false</skip>
                            <skipIfEmpty>false</skipIfEmpty>
                            <includes>
                                <include>io/triadmq/broker/fixture/**</include>
                                <include>io/triadmq/broker/BrokerInternals.class</include>
                            </includes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
