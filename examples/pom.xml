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

    <artifactId>triadmq-examples</artifactId>
    <name>TriadMQ :: examples</name>
    <description>Short programs that use the client. See README.md.</description>

    <properties>
        <maven.install.skip>true</maven.install.skip>
        <maven.deploy.skip>true</maven.deploy.skip>
    </properties>

    <dependencies>
        <!-- An application needs only the client. This build's parent POM takes the shaded protocol away from it. -->
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-client</artifactId></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-protocol-shaded</artifactId></dependency>
        <!-- For the compiler, when the build stops before the phase that makes the shaded jar. -->
        <dependency>
            <groupId>io.triadmq</groupId><artifactId>triadmq-protocol</artifactId><scope>provided</scope>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>runtime</scope></dependency>
        <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId></dependency>
        <!-- For a JDBC URL on the command line. Optional, so the release archive does not ship them. -->
        <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>runtime</scope><optional>true</optional></dependency>
        <dependency><groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId><scope>runtime</scope><optional>true</optional></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-databases</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-autoconfigure</artifactId><version>${spring-boot.version}</version></dependency>
        <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId></dependency>

        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-testkit</artifactId><scope>test</scope></dependency>
        <!-- For the Java blocks of the docs. -->
        <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson2.version}</version><scope>test</scope></dependency>
        <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>com.diffplug.spotless</groupId>
                <artifactId>spotless-maven-plugin</artifactId>
                <configuration>
                    <java><includes combine.children="append"><include>inbox/*.java</include></includes></java>
                </configuration>
            </plugin>
            <!-- The class path of the run script. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>class-path</id>
                        <phase>package</phase>
                        <goals><goal>build-classpath</goal></goals>
                        <configuration>
                            <includeScope>runtime</includeScope>
                            <outputFile>${project.build.directory}/classpath.txt</outputFile>
                            <regenerateFile>true</regenerateFile>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <!-- The tests use the shaded jars and that class path, so they run after the phase package. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <executions>
                    <execution><id>default-test</id><phase>integration-test</phase></execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- For the Spring blocks of the docs. The run script skips the tests, so it need not build the starter. -->
        <profile>
            <id>spring-snippets</id>
            <activation><property><name>!skipTests</name></property></activation>
            <dependencies>
                <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-spring-boot-starter</artifactId><version>${project.version}</version><scope>test</scope></dependency>
                <dependency><groupId>org.springframework</groupId><artifactId>spring-jdbc</artifactId><scope>test</scope></dependency>
                <dependency><groupId>org.springframework</groupId><artifactId>spring-test</artifactId><version>${spring.version}</version><scope>test</scope></dependency>
                <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-test</artifactId><version>${spring-boot.version}</version><scope>test</scope></dependency>
                <!-- For the class path below. -->
                <dependency><groupId>org.junit.platform</groupId><artifactId>junit-platform-launcher</artifactId><scope>test</scope></dependency>
            </dependencies>
            <build>
                <plugins>
                    <!-- The libraries with which ReleasedProgramsIT compiles and runs the programs of the last release. -->
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-dependency-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>test-class-path</id>
                                <phase>package</phase>
                                <goals><goal>build-classpath</goal></goals>
                                <configuration>
                                    <outputFile>${project.build.directory}/test-classpath.txt</outputFile>
                                    <regenerateFile>true</regenerateFile>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
