<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-starter-parent</artifactId>
        <version>4.2.1</version>
        <relativePath/>
    </parent>

    <groupId>example</groupId>
    <artifactId>shop</artifactId>
    <version>1</version>

    <properties>
        <java.version>25</java.version>
        <!-- For the tests only. The testkit's broker loads native libraries and uses sun.misc.Unsafe.
             The second line is for Mockito, which Spring's tests load as an agent. -->
        <argLine>
            --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
            -XX:+EnableDynamicAgentLoading -Xshare:off
        </argLine>
    </properties>

    <repositories>
        <!-- The repository in the unpacked archive. If you move this project, write file:///PATH/triadmq-0.9.0/repository. -->
        <repository>
            <id>triadmq</id>
            <url>${project.baseUri}../../repository</url>
        </repository>
    </repositories>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>io.triadmq</groupId>
                <artifactId>triadmq-bom</artifactId>
                <version>0.9.0</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <dependencies>
        <dependency>
            <groupId>io.triadmq</groupId>
            <artifactId>triadmq-spring-boot-starter</artifactId>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-jdbc</artifactId>
        </dependency>
        <dependency>
            <groupId>com.h2database</groupId>
            <artifactId>h2</artifactId>
            <scope>runtime</scope>
        </dependency>

        <dependency>
            <groupId>io.triadmq</groupId>
            <artifactId>triadmq-testkit</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.springframework.boot</groupId>
            <artifactId>spring-boot-starter-test</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.springframework.boot</groupId>
                <artifactId>spring-boot-maven-plugin</artifactId>
            </plugin>
        </plugins>
    </build>
</project>
