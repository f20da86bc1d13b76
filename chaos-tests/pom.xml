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

    <artifactId>triadmq-chaos-tests</artifactId>
    <name>TriadMQ :: chaos-tests</name>
    <description>The chaos harness: runs real processes, injects faults and checks the history.</description>

    <dependencies>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-ops</artifactId></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-client</artifactId></dependency>
        <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
        <!-- For the agent that plants bugs. JRaft brings this version, so it is among the libraries of ops. -->
        <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId></dependency>
        <!-- For the pipeline workloads. PostgreSQL's driver comes with ops. -->
        <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId></dependency>
        <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId></dependency>
        <!-- Runs the loader in jepsen/, in the version that its deps.edn names. -->
        <dependency><groupId>org.clojure</groupId><artifactId>clojure</artifactId><version>1.12.8</version><scope>test</scope></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-support</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <resources>
            <resource><directory>src/main/resources</directory></resource>
            <resource><directory>scenarios</directory><targetPath>scenarios</targetPath></resource>
        </resources>
        <plugins>
            <!-- The test helpers and the JUnit and logging settings, for system-tests. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution><id>test-helpers</id><goals><goal>test-jar</goal></goals></execution>
                </executions>
            </plugin>
            <!-- For bin/triad and the release archive. Without versions in their names, new jars replace the old ones. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>jdbc-libraries</id>
                        <phase>package</phase>
                        <goals><goal>copy-dependencies</goal></goals>
                        <configuration>
                            <includeArtifactIds>h2</includeArtifactIds>
                            <stripVersion>true</stripVersion>
                            <overWriteReleases>true</overWriteReleases>
                            <outputDirectory>${project.build.directory}/jdbc</outputDirectory>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
