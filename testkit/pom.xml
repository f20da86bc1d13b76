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

    <artifactId>triadmq-testkit</artifactId>
    <name>TriadMQ :: testkit</name>
    <description>A JUnit Jupiter extension that runs a broker or a three-node broker group in the test's JVM.</description>

    <properties>
        <!-- More than elsewhere: the tests mostly wait for databases and timeouts, and later modules wait for them. -->
        <test.jvms>3</test.jvms>
    </properties>

    <dependencies>
        <!-- As in the client: compiled and tested with the first, and applications get the second. -->
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-protocol</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-protocol-shaded</artifactId></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-client</artifactId></dependency>
        <!-- The servers are inside the jar, with their libraries. Optional, so that applications do not inherit them. -->
        <dependency>
            <groupId>io.triadmq</groupId><artifactId>triadmq-broker</artifactId><optional>true</optional>
            <!-- Only an archive in S3 loads it, and the application may have its own version. -->
            <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-nameserver</artifactId><optional>true</optional></dependency>
        <!-- Its native library binds to the names of its classes, so it cannot be relocated. -->
        <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId></dependency>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter-api</artifactId><scope>provided</scope></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-databases</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.alibaba</groupId><artifactId>druid</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.commons</groupId><artifactId>commons-dbcp2</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.tomcat</groupId><artifactId>tomcat-jdbc</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.springframework</groupId><artifactId>spring-jdbc</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.mysql</groupId><artifactId>mysql-connector-j</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-support</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <!-- Otherwise the last build's shaded jar is kept, and its classes win over the new ones. -->
                <configuration><forceCreation>true</forceCreation></configuration>
            </plugin>
            <!--
                The servers need Netty 4.2 and protobuf 3. An application's build may force other versions: Spring Boot
                manages both. So the servers use the Netty inside triadmq-protocol-shaded, and private copies of the rest,
                including the Netty modules that only gRPC and the metrics port need.
            -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-shade-plugin</artifactId>
                <version>3.6.2</version>
                <executions>
                    <execution>
                        <id>servers</id>
                        <phase>${release.phase}</phase>
                        <goals><goal>shade</goal></goals>
                        <configuration>
                            <createDependencyReducedPom>false</createDependencyReducedPom>
                            <artifactSet>
                                <excludes>
                                    <!-- The application gets these as dependencies. -->
                                    <exclude>io.triadmq:triadmq-client</exclude>
                                    <exclude>io.triadmq:triadmq-protocol*</exclude>
                                    <exclude>io.netty:netty-buffer</exclude>
                                    <exclude>io.netty:netty-codec-base</exclude>
                                    <exclude>io.netty:netty-common</exclude>
                                    <exclude>io.netty:netty-handler</exclude>
                                    <exclude>io.netty:netty-resolver</exclude>
                                    <exclude>io.netty:netty-tcnative*</exclude>
                                    <exclude>io.netty:netty-transport*</exclude>
                                    <exclude>com.fasterxml.jackson.core:*</exclude>
                                    <exclude>tools.jackson.core:*</exclude>
                                    <exclude>at.yawk.lz4:*</exclude>
                                    <exclude>com.github.luben:*</exclude>
                                    <exclude>org.rocksdb:*</exclude>
                                    <exclude>org.slf4j:*</exclude>
                                    <exclude>org.jspecify:*</exclude>
                                    <!-- Annotations that gRPC and Guava do not need at run time. -->
                                    <exclude>com.google.android:annotations</exclude>
                                    <exclude>com.google.code.findbugs:jsr305</exclude>
                                    <exclude>com.google.errorprone:*</exclude>
                                    <exclude>com.google.j2objc:*</exclude>
                                    <exclude>org.codehaus.mojo:animal-sniffer-annotations</exclude>
                                    <!-- Only the main classes use these. -->
                                    <exclude>ch.qos.logback:*</exclude>
                                    <exclude>info.picocli:*</exclude>
                                </excludes>
                            </artifactSet>
                            <filters>
                                <filter>
                                    <artifact>*:*</artifact>
                                    <excludes>
                                        <exclude>module-info.class</exclude>
                                        <exclude>META-INF/proguard/**</exclude>
                                        <exclude>META-INF/versions/**</exclude>
                                        <exclude>META-INF/io.netty.versions.properties</exclude>
                                        <exclude>META-INF/native-image/**</exclude>
                                        <exclude>**/*.proto</exclude>
                                        <exclude>logback*.xml</exclude>
                                        <!-- Their names collide. The licence step gives each library's texts a directory. -->
                                        <exclude>**/*LICENSE</exclude>
                                        <exclude>META-INF/LICENSE*</exclude>
                                        <exclude>META-INF/NOTICE*</exclude>
                                    </excludes>
                                </filter>
                            </filters>
                            <!-- SOFAJRaft keeps its name: it loads classes that its data files name. -->
                            <relocations>
                                <relocation><pattern>io.netty</pattern><shadedPattern>io.triadmq.shaded.io.netty</shadedPattern></relocation>
                                <relocation><pattern>tools.jackson</pattern><shadedPattern>io.triadmq.shaded.tools.jackson</shadedPattern></relocation>
                                <relocation><pattern>io.triadmq.protocol.json</pattern><shadedPattern>io.triadmq.shaded.io.triadmq.protocol.json</shadedPattern></relocation>
                                <relocation><pattern>com.fasterxml.jackson</pattern><shadedPattern>io.triadmq.shaded.com.fasterxml.jackson</shadedPattern></relocation>
                                <!-- RocketMQ's gRPC SDK has other classes of these names. The excluded name is that of the service, not of a class. -->
                                <relocation>
                                    <pattern>apache.rocketmq.v2</pattern>
                                    <shadedPattern>io.triadmq.testkit.shaded.apache.rocketmq.v2</shadedPattern>
                                    <excludes><exclude>apache.rocketmq.v2.MessagingService</exclude></excludes>
                                </relocation>
                                <relocation><pattern>com.codahale</pattern><shadedPattern>io.triadmq.testkit.shaded.com.codahale</shadedPattern></relocation>
                                <relocation><pattern>com.google</pattern><shadedPattern>io.triadmq.testkit.shaded.com.google</shadedPattern></relocation>
                                <relocation><pattern>com.lmax</pattern><shadedPattern>io.triadmq.testkit.shaded.com.lmax</shadedPattern></relocation>
                                <relocation><pattern>io.grpc</pattern><shadedPattern>io.triadmq.testkit.shaded.io.grpc</shadedPattern></relocation>
                                <relocation><pattern>io.perfmark</pattern><shadedPattern>io.triadmq.testkit.shaded.io.perfmark</shadedPattern></relocation>
                                <relocation><pattern>io.prometheus</pattern><shadedPattern>io.triadmq.testkit.shaded.io.prometheus</shadedPattern></relocation>
                                <relocation><pattern>io.protostuff</pattern><shadedPattern>io.triadmq.testkit.shaded.io.protostuff</shadedPattern></relocation>
                                <relocation><pattern>org.apache.commons</pattern><shadedPattern>io.triadmq.testkit.shaded.org.apache.commons</shadedPattern></relocation>
                                <relocation><pattern>org.jctools</pattern><shadedPattern>io.triadmq.testkit.shaded.org.jctools</shadedPattern></relocation>
                                <relocation><pattern>org.objectweb</pattern><shadedPattern>io.triadmq.testkit.shaded.org.objectweb</shadedPattern></relocation>
                            </relocations>
                            <transformers>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
                            </transformers>
                        </configuration>
                    </execution>
                </executions>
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
                    <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-javadoc-plugin</artifactId></plugin>
                    <plugin><groupId>org.codehaus.mojo</groupId><artifactId>flatten-maven-plugin</artifactId></plugin>
                    <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId></plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
