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

    <artifactId>triadmq-spring-boot-starter</artifactId>
    <name>TriadMQ :: spring-boot-starter</name>
    <description>TriadTemplate and @TriadListener for Spring Boot 4. A send joins the database transaction.</description>

    <!-- No Spring Boot BOM: it would replace the Netty that the servers need in the tests. An application's BOM overrides these. -->
    <properties>
        <!-- The versions that Spring Boot manages. -->
        <hibernate.version>7.4.18.Final</hibernate.version>
        <jackson3.version>3.1.9</jackson3.version>
    </properties>

    <dependencies>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-client</artifactId></dependency>
        <!-- The parent POM takes this away from the client. It comes first, because the shaded testkit needs it. -->
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-protocol-shaded</artifactId></dependency>
        <!-- For a build that stops before the phase that makes the shaded jar. -->
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-protocol</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-starter</artifactId><version>${spring-boot.version}</version></dependency>
        <dependency><groupId>org.springframework</groupId><artifactId>spring-tx</artifactId><version>${spring.version}</version></dependency>
        <dependency><groupId>org.springframework</groupId><artifactId>spring-messaging</artifactId><version>${spring.version}</version></dependency>
        <!-- For applications that have no JSON mapper bean. Jackson 3 would ignore Jackson 2's annotations and modules, and so
             change their payloads. On the class path, it would also make Spring prefer it for the application's own JSON. -->
        <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson2.version}</version></dependency>
        <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jdk8</artifactId><version>${jackson2.version}</version></dependency>
        <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jsr310</artifactId><version>${jackson2.version}</version></dependency>
        <dependency><groupId>com.fasterxml.jackson.module</groupId><artifactId>jackson-module-parameter-names</artifactId><version>${jackson2.version}</version></dependency>

        <dependency><groupId>org.springframework</groupId><artifactId>spring-jdbc</artifactId><version>${spring.version}</version><optional>true</optional></dependency>
        <dependency><groupId>org.springframework</groupId><artifactId>spring-orm</artifactId><version>${spring.version}</version><optional>true</optional></dependency>
        <dependency><groupId>org.springframework</groupId><artifactId>spring-test</artifactId><version>${spring.version}</version><optional>true</optional></dependency>
        <dependency><groupId>org.hibernate.orm</groupId><artifactId>hibernate-core</artifactId><version>${hibernate.version}</version><optional>true</optional></dependency>
        <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><optional>true</optional></dependency>
        <dependency><groupId>org.springframework.boot</groupId><artifactId>spring-boot-health</artifactId><version>${spring-boot.version}</version><optional>true</optional></dependency>
        <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson3.version}</version><optional>true</optional></dependency>
        <dependency><groupId>tools.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson3.version}</version><optional>true</optional></dependency>

        <dependency><groupId>org.aspectj</groupId><artifactId>aspectjweaver</artifactId><version>1.9.27</version><scope>test</scope></dependency>
        <dependency><groupId>org.mybatis</groupId><artifactId>mybatis</artifactId><version>3.6.0</version><scope>test</scope></dependency>
        <dependency><groupId>org.mybatis</groupId><artifactId>mybatis-spring</artifactId><version>4.1.0</version><scope>test</scope></dependency>
        <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.mysql</groupId><artifactId>mysql-connector-j</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.alibaba</groupId><artifactId>druid</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.commons</groupId><artifactId>commons-dbcp2</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.tomcat</groupId><artifactId>tomcat-jdbc</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-databases</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-testkit</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-support</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <configuration>
                    <!-- Writes the description of the properties for IDEs. -->
                    <annotationProcessorPaths combine.children="append">
                        <path><groupId>org.springframework.boot</groupId><artifactId>spring-boot-configuration-processor</artifactId><version>${spring-boot.version}</version></path>
                    </annotationProcessorPaths>
                </configuration>
                <!-- SupportedBoot tells an application on an older Java what it needs, so that Java must be able to load the class. -->
                <executions>
                    <execution>
                        <id>default-compile</id>
                        <configuration><excludes><exclude>**/SupportedBoot.java</exclude></excludes></configuration>
                    </execution>
                    <execution>
                        <id>version-check</id>
                        <goals><goal>compile</goal></goals>
                        <configuration>
                            <includes><include>**/SupportedBoot.java</include></includes>
                            <release>17</release>
                            <!-- Otherwise the processor would replace the description of the properties. -->
                            <proc>none</proc>
                            <implicit>none</implicit>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <configuration>
                    <archive><manifestEntries><Automatic-Module-Name>io.triadmq.spring</Automatic-Module-Name></manifestEntries></archive>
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
                            <!-- Plumbing. Outside "internal" it is released, so the API check still covers it. -->
                            <sourceFileExcludes>
                                <exclude>**/internal/**</exclude>
                                <exclude>**/spring/listener/**</exclude>
                                <exclude>**/spring/transaction/**</exclude>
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
