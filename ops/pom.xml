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

    <artifactId>triadmq-ops</artifactId>
    <name>TriadMQ :: ops</name>
    <description>The triad command: local clusters, the demo, operations.</description>

    <properties>
        <!-- One more than elsewhere: no other module is built beside this one. -->
        <test.jvms>3</test.jvms>
    </properties>

    <dependencies>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-protocol</artifactId></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-client</artifactId></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-broker</artifactId></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-nameserver</artifactId></dependency>
        <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
        <dependency><groupId>tools.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></dependency>
        <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId><version>${snakeyaml.version}</version></dependency>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
        <dependency><groupId>org.apache.commons</groupId><artifactId>commons-csv</artifactId></dependency>
        <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId></dependency>
        <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId></dependency>
        <dependency><groupId>com.samskivert</groupId><artifactId>jmustache</artifactId></dependency>
        <!-- For the console's single sign-on. -->
        <dependency><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId></dependency>
        <!-- Issues certificates; the JDK has no API for that. Servers and clients never load it. -->
        <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId></dependency>
        <!-- For triad outbox. The drivers of MariaDB (LGPL) and MySQL (GPL) must not enter the release archive. -->
        <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId></dependency>
        <dependency>
            <groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>runtime</scope>
            <exclusions><exclusion><groupId>org.checkerframework</groupId><artifactId>checker-qual</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>org.webjars.npm</groupId><artifactId>picocss__pico</artifactId></dependency>
        <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId></dependency>
        <dependency><groupId>org.htmlunit</groupId><artifactId>htmlunit</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-support</artifactId><scope>test</scope></dependency>
        <dependency>
            <groupId>io.triadmq</groupId><artifactId>triadmq-broker</artifactId><version>${project.version}</version>
            <type>test-jar</type><scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <!-- target/dist is what a release unpacks to: bin, conf, lib. The scripts of a checkout use its lib. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-clean-plugin</artifactId>
                <executions>
                    <execution>
                        <id>no-stale-jars</id>
                        <phase>prepare-package</phase>
                        <goals><goal>clean</goal></goals>
                        <configuration>
                            <excludeDefaultDirectories>true</excludeDefaultDirectories>
                            <!-- Nothing else: data and logs are of brokers that run there. BUILD goes first, so that the
                                 triad script builds again when this build does not come to its end. -->
                            <filesets>
                                <fileset>
                                    <directory>${project.build.directory}/dist</directory>
                                    <includes><include>BUILD</include><include>lib/**</include></includes>
                                </fileset>
                            </filesets>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>dist-libraries</id>
                        <phase>package</phase>
                        <goals><goal>copy-dependencies</goal></goals>
                        <configuration>
                            <includeScope>runtime</includeScope>
                            <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-resources-plugin</artifactId>
                <executions>
                    <execution>
                        <id>dist-files</id>
                        <phase>package</phase>
                        <goals><goal>copy-resources</goal></goals>
                        <configuration>
                            <outputDirectory>${project.build.directory}/dist</outputDirectory>
                            <changeDetection>always</changeDetection>
                            <resources>
                                <resource>
                                    <directory>${project.build.directory}</directory>
                                    <targetPath>lib</targetPath>
                                    <includes><include>${project.build.finalName}.jar</include></includes>
                                </resource>
                                <resource><directory>${project.basedir}/../bin</directory><targetPath>bin</targetPath></resource>
                                <resource><directory>${project.basedir}/../conf</directory><targetPath>conf</targetPath></resource>
                                <resource>
                                    <directory>${project.basedir}/..</directory>
                                    <includes><include>LICENSE</include><include>README.md</include><include>docs/**</include></includes>
                                </resource>
                                <resource><directory>${project.basedir}/src/main/dist</directory><filtering>true</filtering></resource>
                            </resources>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
