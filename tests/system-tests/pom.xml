<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>
    <parent>
        <groupId>io.triadmq</groupId>
        <artifactId>triadmq</artifactId>
        <version>0.9.0</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>triadmq-system-tests</artifactId>
    <name>TriadMQ :: system-tests</name>
    <description>Tests that start servers and clients as processes. See tests/README.md.</description>

    <properties>
        <!-- No test here has this tag, so none runs without -Psystem or -Dgroups. -->
        <groups>system</groups>
        <!-- The release gate raises this for this module alone; -Dtest.jvms would apply to all modules. -->
        <system.test.jvms>2</system.test.jvms>
        <test.jvms>${system.test.jvms}</test.jvms>
        <maven.install.skip>true</maven.install.skip>
        <maven.deploy.skip>true</maven.deploy.skip>
    </properties>

    <dependencies>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-chaos-tests</artifactId><scope>test</scope></dependency>
        <dependency>
            <groupId>io.triadmq</groupId><artifactId>triadmq-chaos-tests</artifactId><version>${project.version}</version>
            <type>test-jar</type><scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.triadmq</groupId><artifactId>triadmq-manual-tests</artifactId><version>${project.version}</version>
            <type>test-jar</type><scope>test</scope>
        </dependency>
        <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.mysql</groupId><artifactId>mysql-connector-j</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-databases</artifactId><scope>test</scope></dependency>
        <!-- Only to have it built first: PublishedTestkitIT gives its jar to a Maven project. -->
        <dependency>
            <groupId>io.triadmq</groupId><artifactId>triadmq-testkit</artifactId><version>${project.version}</version>
            <type>pom</type><scope>test</scope>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <!-- Only to have it built first, for PublishedStarterIT. -->
        <dependency>
            <groupId>io.triadmq</groupId><artifactId>triadmq-spring-boot-starter</artifactId><version>${project.version}</version>
            <type>pom</type><scope>test</scope>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <!-- Only to have it built first, for ReleasedProgramsIT. -->
        <dependency>
            <groupId>io.triadmq</groupId><artifactId>triadmq-examples</artifactId><version>${project.version}</version>
            <type>pom</type><scope>test</scope>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-support</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <testResources>
            <testResource><directory>src/test/resources</directory></testResource>
            <!-- Captured frames, which the fuzzer mutates. -->
            <testResource>
                <directory>../../protocol/src/test/resources</directory>
                <includes><include>frames/**</include></includes>
            </testResource>
        </testResources>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <!-- The slowest classes are in the packages upgrade and stock. At the end, one of them would run on alone. -->
                <configuration><runOrder>reversealphabetical</runOrder></configuration>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <id>system</id>
            <properties>
                <groups/>
            </properties>
            <dependencies>
                <!-- Only to have the release archive built first. -->
                <dependency>
                    <groupId>io.triadmq</groupId><artifactId>triadmq-distribution</artifactId><version>${project.version}</version>
                    <type>pom</type><scope>test</scope>
                    <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
                </dependency>
            </dependencies>
        </profile>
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
                    <version>0.9.0</version>
                    <type>pom</type>
                    <scope>test</scope>
                    <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
                </dependency>
                <dependency>
                    <groupId>io.triadmq.clients</groupId>
                    <artifactId>stock-client-4.9.8</artifactId>
                    <version>0.9.0</version>
                    <type>pom</type>
                    <scope>test</scope>
                    <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
                </dependency>
                <dependency>
                    <groupId>io.triadmq.clients</groupId>
                    <artifactId>stock-client-5.5.1</artifactId>
                    <version>0.9.0</version>
                    <type>pom</type>
                    <scope>test</scope>
                    <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
                </dependency>
                <dependency>
                    <groupId>io.triadmq.clients</groupId>
                    <artifactId>grpc-sdk-5.2.2</artifactId>
                    <version>0.9.0</version>
                    <type>pom</type>
                    <scope>test</scope>
                    <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
                </dependency>
                <dependency>
                    <groupId>io.triadmq.clients</groupId>
                    <artifactId>stock-mqadmin-5.5.1</artifactId>
                    <version>0.9.0</version>
                    <type>pom</type>
                    <scope>test</scope>
                    <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
                </dependency>
            </dependencies>
        </profile>
    </profiles>
</project>
