<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
    <modelVersion>4.0.0</modelVersion>

    <groupId>io.triadmq</groupId>
    <artifactId>triadmq</artifactId>
    <version>0.9.0</version>
    <packaging>pom</packaging>
    <name>TriadMQ</name>
    <description>A message queue in which every broker group is a Raft group and the Raft log is the CommitLog.</description>
    <licenses>
        <license>
            <name>Apache License, Version 2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0</url>
        </license>
    </licenses>
    <url>${release.url}</url>
    <developers>
        <developer><name>The TriadMQ maintainers</name><url>${release.url}</url></developer>
    </developers>
    <scm child.scm.connection.inherit.append.path="false" child.scm.url.inherit.append.path="false">
        <connection>${release.scm}</connection>
        <url>${release.url}</url>
    </scm>

    <!-- The profile "complete" adds three more. -->
    <modules>
        <module>tests/support</module>
        <module>protocol</module>
        <module>protocol/shaded</module>
        <module>raft-log</module>
        <module>protocol/metrics</module>
        <module>nameserver</module>
        <module>client</module>
        <module>broker</module>
        <module>ops</module>
        <module>testkit/database</module>
        <module>testkit</module>
        <module>client/spring-boot-starter</module>
        <module>examples</module>
        <module>tests/simulation</module>
        <module>chaos-tests</module>
        <module>tests/house-rules</module>
        <module>tests/manual-tests</module>
        <module>bench</module>
    </modules>

    <properties>
        <maven.compiler.release>25</maven.compiler.release>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>

        <archunit.version>1.5.1</archunit.version>
        <asm.version>9.11.1</asm.version>
        <awaitility.version>4.4.1</awaitility.version>
        <awssdk.version>2.61.10</awssdk.version>
        <commons-csv.version>1.14.1</commons-csv.version>
        <commons-io.version>2.22.0</commons-io.version>
        <commons-lang3.version>3.22.0</commons-lang3.version>
        <dbcp.version>2.14.0</dbcp.version>
        <disruptor.version>4.0.0</disruptor.version>
        <dropwizard-metrics.version>4.2.40</dropwizard-metrics.version>
        <druid.version>1.2.28</druid.version>
        <errorprone.version>2.54.0</errorprone.version>
        <grpc.version>1.86.0</grpc.version>
        <guava.version>33.8.0-jre</guava.version>
        <h2.version>2.6.260</h2.version>
        <hikari.version>7.1.0</hikari.version>
        <mariadb.version>4.0.0</mariadb.version>
        <mysql.version>26.10.0</mysql.version>
        <postgresql.version>42.7.15</postgresql.version>
        <hdrhistogram.version>2.2.2</hdrhistogram.version>
        <htmlunit.version>5.10.0</htmlunit.version>
        <jackson.version>3.3.1</jackson.version>
        <!-- Only for applications' payloads, in the Spring starter. -->
        <jackson2.version>2.23.1</jackson2.version>
        <snakeyaml.version>2.7</snakeyaml.version>
        <jctools.version>4.0.7</jctools.version>
        <jmh.version>1.37</jmh.version>
        <bouncycastle.version>1.87</bouncycastle.version>
        <jmustache.version>1.17</jmustache.version>
        <!-- From 1.10 on, jqwik prints an unrelated notice into the output of every test run. 1.9.3 runs on JUnit 6. -->
        <jqwik.version>1.9.3</jqwik.version>
        <jraft.version>1.4.1</jraft.version>
        <jspecify.version>1.0.1</jspecify.version>
        <junit.version>6.1.3</junit.version>
        <logback.version>1.6.10</logback.version>
        <lz4.version>1.17.1</lz4.version>
        <!-- The version that Spring Boot manages. -->
        <micrometer.version>1.18.1</micrometer.version>
        <oauth2-oidc-sdk.version>11.39.1</oauth2-oidc-sdk.version>
        <netty.version>4.2.22.Final</netty.version>
        <nullaway.version>0.14.4</nullaway.version>
        <opentelemetry.version>1.69.1</opentelemetry.version>
        <palantir.version>2.103.0</palantir.version>
        <pico.version>2.1.1</pico.version>
        <spring-boot.version>4.2.1</spring-boot.version>
        <!-- The version that Spring Boot manages. -->
        <spring.version>7.1.1</spring.version>
        <tomcat-jdbc.version>11.0.30</tomcat-jdbc.version>
        <uplot.version>1.6.30</uplot.version>
        <picocli.version>4.7.7</picocli.version>
        <prometheus.version>1.10.0</prometheus.version>
        <!-- JRaft and rocketmq-proto contain classes that protobuf 3 generated. -->
        <protobuf.version>3.25.9</protobuf.version>
        <protostuff.version>1.8.0</protostuff.version>
        <!-- After a rollback, the previous release must open the files that this version wrote. RollingUpgradeIT checks that. -->
        <rocksdb.version>11.14.0</rocksdb.version>
        <!-- The next two name the RocketMQ release whose protocols TriadMQ implements and tests. -->
        <rocketmq-proto.version>2.2.0</rocketmq-proto.version>
        <rocketmq.version>5.5.1</rocketmq.version>
        <selenium.version>4.55.0</selenium.version>
        <slf4j.version>2.0.20</slf4j.version>
        <sqlite.version>3.55.0.0</sqlite.version>
        <zstd.version>1.6.0-3</zstd.version>

        <!-- The phase of the packaging steps that the default test tier does not need. -->
        <release.phase>package</release.phase>
        <!-- The target of ops/distribution/src/main/licences.xml that a module runs. -->
        <licences.target>jars</licences.target>
        <!-- The address of the source repository, which Maven Central requires. ops/release/build sets both. -->
        <release.url/>
        <release.scm/>
        <maven.compiler.showWarnings>false</maven.compiler.showWarnings>

        <!-- .ci/long raises this. -->
        <test.jvm.memory>-Xmx768m</test.jvm.memory>
        <!-- Test JVMs live too short for the second JIT compiler. Only Linux knows the option for huge pages. -->
        <test.jvm.args>
            ${test.jvm.memory} -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Djava.net.preferIPv4Stack=true -XX:+IgnoreUnrecognizedVMOptions
            -XX:+UseTransparentHugePages --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
        </test.jvm.args>
        <!-- JUnit tags that the default tier leaves out; tests/README.md lists them. -->
        <excluded.test.groups>long,release,system</excluded.test.groups>
        <!-- JVMs that run test classes side by side, which wait for elections and timeouts for more than half of their time.
             Other modules may be built beside this one (.mvn/maven.config). -->
        <test.jvms>2</test.jvms>
    </properties>

    <dependencyManagement>
        <dependencies>
            <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-protocol</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-raft-log</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-metrics</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-nameserver</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-protocol-shaded</artifactId><version>${project.version}</version></dependency>
            <dependency>
                <groupId>io.triadmq</groupId><artifactId>triadmq-client</artifactId><version>${project.version}</version>
                <exclusions>
                    <!-- Servers and tools use triadmq-protocol: they share one Netty with JRaft, and one Jackson. -->
                    <exclusion><groupId>io.triadmq</groupId><artifactId>triadmq-protocol-shaded</artifactId></exclusion>
                </exclusions>
            </dependency>
            <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-broker</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-ops</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-testkit</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-databases</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-test-support</artifactId><version>${project.version}</version></dependency>
            <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-chaos-tests</artifactId><version>${project.version}</version></dependency>

            <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
            <dependency><groupId>tools.jackson</groupId><artifactId>jackson-bom</artifactId><version>${jackson.version}</version><type>pom</type><scope>import</scope></dependency>
            <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
            <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>

            <dependency>
                <groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exporter-common</artifactId><version>${prometheus.version}</version>
                <exclusions>
                    <!-- Two megabytes for a binary format; without them the text formats are spoken. -->
                    <exclusion><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-formats</artifactId></exclusion>
                </exclusions>
            </dependency>
            <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-model</artifactId><version>${prometheus.version}</version></dependency>
            <dependency>
                <groupId>com.alipay.sofa</groupId><artifactId>jraft-core</artifactId><version>${jraft.version}</version>
                <exclusions>
                    <!-- raft-log has its own transport. Bolt would bring Hessian, which deserializes Java objects. -->
                    <exclusion><groupId>com.alipay.sofa</groupId><artifactId>bolt</artifactId></exclusion>
                    <!-- Only JRaft's own log storages use it, and raft-log has its own. -->
                    <exclusion><groupId>net.java.dev.jna</groupId><artifactId>jna</artifactId></exclusion>
                    <exclusion><groupId>com.google.code.findbugs</groupId><artifactId>jsr305</artifactId></exclusion>
                </exclusions>
            </dependency>
            <dependency>
                <groupId>org.apache.rocketmq</groupId><artifactId>rocketmq-proto</artifactId><version>${rocketmq-proto.version}</version>
                <!-- The generated classes only. Its POM asks for old versions of gRPC, protobuf and Guava. -->
                <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
            </dependency>
            <dependency>
                <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${awssdk.version}</version>
                <!-- The JDK's HTTP client is enough. -->
                <exclusions>
                    <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
                    <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
                    <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
                </exclusions>
            </dependency>
            <dependency>
                <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${awssdk.version}</version>
                <exclusions>
                    <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache-client</artifactId></exclusion>
                    <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></exclusion>
                    <exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion>
                </exclusions>
            </dependency>
            <dependency><groupId>software.amazon.awssdk</groupId><artifactId>url-connection-client</artifactId><version>${awssdk.version}</version></dependency>
            <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
            <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
            <dependency><groupId>org.apache.commons</groupId><artifactId>commons-csv</artifactId><version>${commons-csv.version}</version></dependency>
            <dependency><groupId>org.apache.commons</groupId><artifactId>commons-lang3</artifactId><version>${commons-lang3.version}</version></dependency>
            <dependency><groupId>commons-io</groupId><artifactId>commons-io</artifactId><version>${commons-io.version}</version></dependency>
            <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><version>${h2.version}</version></dependency>
            <dependency><groupId>com.zaxxer</groupId><artifactId>HikariCP</artifactId><version>${hikari.version}</version></dependency>
            <dependency><groupId>com.alibaba</groupId><artifactId>druid</artifactId><version>${druid.version}</version></dependency>
            <dependency><groupId>org.apache.commons</groupId><artifactId>commons-dbcp2</artifactId><version>${dbcp.version}</version></dependency>
            <dependency><groupId>org.apache.tomcat</groupId><artifactId>tomcat-jdbc</artifactId><version>${tomcat-jdbc.version}</version></dependency>
            <dependency><groupId>org.springframework</groupId><artifactId>spring-jdbc</artifactId><version>${spring.version}</version></dependency>
            <dependency><groupId>org.mariadb.jdbc</groupId><artifactId>mariadb-java-client</artifactId><version>${mariadb.version}</version></dependency>
            <!-- Connector/J has the GPL, so only tests may use it. Its protobuf serves only the X protocol. -->
            <dependency>
                <groupId>com.mysql</groupId><artifactId>mysql-connector-j</artifactId><version>${mysql.version}</version><scope>test</scope>
                <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
            </dependency>
            <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>${postgresql.version}</version></dependency>
            <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
            <dependency><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId><version>${oauth2-oidc-sdk.version}</version></dependency>
            <dependency><groupId>com.samskivert</groupId><artifactId>jmustache</artifactId><version>${jmustache.version}</version></dependency>
            <dependency><groupId>org.webjars.npm</groupId><artifactId>picocss__pico</artifactId><version>${pico.version}</version></dependency>
            <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version></dependency>
            <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><version>${selenium.version}</version></dependency>
            <dependency><groupId>org.htmlunit</groupId><artifactId>htmlunit</artifactId><version>${htmlunit.version}</version></dependency>
            <dependency><groupId>org.ow2.asm</groupId><artifactId>asm</artifactId><version>${asm.version}</version></dependency>
            <dependency><groupId>io.dropwizard.metrics</groupId><artifactId>metrics-core</artifactId><version>${dropwizard-metrics.version}</version></dependency>
            <dependency><groupId>com.lmax</groupId><artifactId>disruptor</artifactId><version>${disruptor.version}</version></dependency>
            <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
            <dependency><groupId>org.jctools</groupId><artifactId>jctools-core</artifactId><version>${jctools.version}</version></dependency>
            <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
            <dependency><groupId>org.xerial</groupId><artifactId>sqlite-jdbc</artifactId><version>${sqlite.version}</version></dependency>
            <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${micrometer.version}</version></dependency>
            <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId><version>${opentelemetry.version}</version></dependency>
            <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-trace</artifactId><version>${opentelemetry.version}</version></dependency>
            <dependency><groupId>io.protostuff</groupId><artifactId>protostuff-core</artifactId><version>${protostuff.version}</version></dependency>
            <dependency><groupId>io.protostuff</groupId><artifactId>protostuff-runtime</artifactId><version>${protostuff.version}</version></dependency>
            <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
            <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
            <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
            <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
            <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
            <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
            <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-generator-annprocess</artifactId><version>${jmh.version}</version></dependency>
            <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
            <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><version>${jqwik.version}</version></dependency>
            <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
        </dependencies>
    </dependencyManagement>

    <!-- Every module logs through slf4j, marks nullness with jspecify, and tests with Jupiter, jqwik, Awaitility and ArchUnit. -->
    <dependencies>
        <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
        <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
        <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
        <dependency><groupId>net.jqwik</groupId><artifactId>jqwik</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
        <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    </dependencies>

    <build>
        <pluginManagement>
            <plugins>
                <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
                <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-jar-plugin</artifactId>
                    <version>3.5.1</version>
                    <configuration>
                        <!-- Some modules have only tests. -->
                        <skipIfEmpty>true</skipIfEmpty>
                        <!-- Programs tell their version from the manifest. -->
                        <archive><manifest><addDefaultImplementationEntries>true</addDefaultImplementationEntries></manifest></archive>
                    </configuration>
                </plugin>
                <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
                <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
                <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-compiler-plugin</artifactId>
                    <version>3.16.0</version>
                    <configuration>
                        <parameters>true</parameters>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-surefire-plugin</artifactId>
                    <version>3.7.0</version>
                    <configuration>
                        <argLine>${test.jvm.args}</argLine>
                        <environmentVariables>
                            <!-- For the servers that tests start: they live too short for the second compiler. -->
                            <JAVA_OPT_EXT>-XX:TieredStopAtLevel=1 -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</JAVA_OPT_EXT>
                            <!-- Tests start the scripts from fresh copies, too few times to repay a class archive for each. -->
                            <TRIAD_CLASS_ARCHIVE>existing</TRIAD_CLASS_ARCHIVE>
                            <!-- A triad that a test starts must never use the developer's current context. -->
                            <TRIAD_CONTEXT_FILE>${project.build.directory}/no-contexts.json</TRIAD_CONTEXT_FILE>
                            <!-- Without a locale, the JVM cannot name files with characters outside ASCII. -->
                            <LANG>C.UTF-8</LANG>
                        </environmentVariables>
                        <forkCount>${test.jvms}</forkCount>
                        <!-- By name, the long ones that start whole brokers come before the small ones of the packages below.
                             Otherwise the file system decides, and a long one may run on alone at the end. -->
                        <runOrder>alphabetical</runOrder>
                        <excludedGroups>${excluded.test.groups}</excludedGroups>
                        <trimStackTrace>false</trimStackTrace>
                        <redirectTestOutputToFile>true</redirectTestOutputToFile>
                        <includes>
                            <include>**/*Test.java</include>
                            <include>**/*IT.java</include>
                            <include>**/*Properties.java</include>
                        </includes>
                    </configuration>
                </plugin>
                <!-- The next three make the files that ops/distribution puts beside a jar in the archive's Maven repository. -->
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-source-plugin</artifactId>
                    <version>3.5.0</version>
                    <executions>
                        <execution><id>sources</id><phase>${release.phase}</phase><goals><goal>jar-no-fork</goal></goals></execution>
                    </executions>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-javadoc-plugin</artifactId>
                    <version>3.12.0</version>
                    <configuration>
                        <!-- The class path, not the module path: both protocol jars have the same packages. -->
                        <legacyMode>true</legacyMode>
                        <doclint>none</doclint>
                        <!-- Lets Javadoc resolve the classes that a module leaves out of its pages. -->
                        <additionalOptions>-sourcepath "${project.build.sourceDirectory}"</additionalOptions>
                        <quiet>true</quiet>
                        <use>false</use>
                        <bottom>TriadMQ is licensed under the Apache License 2.0.</bottom>
                        <detectOfflineLinks>false</detectOfflineLinks>
                        <additionalJOptions>
                            <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
                            <additionalJOption>-J-XX:+UseSerialGC</additionalJOption>
                        </additionalJOptions>
                    </configuration>
                    <executions>
                        <execution><id>javadoc</id><phase>${release.phase}</phase><goals><goal>jar</goal></goals></execution>
                    </executions>
                </plugin>
                <plugin>
                    <!-- A POM without a parent, so that applications see neither this build's repositories nor its managed versions. -->
                    <groupId>org.codehaus.mojo</groupId>
                    <artifactId>flatten-maven-plugin</artifactId>
                    <version>1.10.2</version>
                    <configuration>
                        <flattenMode>ossrh</flattenMode>
                        <pomElements><repositories>remove</repositories><profiles>remove</profiles></pomElements>
                        <outputDirectory>${project.build.directory}</outputDirectory>
                        <flattenedPomFilename>${project.build.finalName}.pom</flattenedPomFilename>
                        <updatePomFile>false</updatePomFile>
                    </configuration>
                    <executions>
                        <execution><id>published-pom</id><phase>${release.phase}</phase><goals><goal>flatten</goal></goals></execution>
                    </executions>
                </plugin>
                <plugin>
                    <!-- Adds the licence texts to a module's finished jars, so a published module names this plugin last. -->
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-antrun-plugin</artifactId>
                    <version>3.2.0</version>
                    <executions>
                        <execution>
                            <id>licences</id>
                            <phase>${release.phase}</phase>
                            <goals><goal>run</goal></goals>
                            <configuration>
                                <target>
                                    <ant antfile="${maven.multiModuleProjectDirectory}/ops/distribution/src/main/licences.xml"
                                         target="${licences.target}" inheritRefs="true"/>
                                </target>
                            </configuration>
                        </execution>
                    </executions>
                </plugin>
                <plugin>
                    <groupId>com.diffplug.spotless</groupId>
                    <artifactId>spotless-maven-plugin</artifactId>
                    <version>3.12.0</version>
                    <configuration>
                        <java>
                            <includes><include>src/*/java/**/*.java</include></includes>
                            <!-- It also sorts the imports and removes unused ones. -->
                            <palantirJavaFormat><version>${palantir.version}</version></palantirJavaFormat>
                        </java>
                        <!-- A file that is unchanged since this commit keeps the layout of an earlier formatter. -->
                        <ratchetFrom>a0e2b0905</ratchetFrom>
                        <upToDateChecking><enabled>true</enabled></upToDateChecking>
                    </configuration>
                </plugin>
            </plugins>
        </pluginManagement>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-enforcer-plugin</artifactId>
                <version>3.8.0</version>
                <executions>
                    <execution>
                        <id>tool-versions</id>
                        <inherited>false</inherited>
                        <goals><goal>enforce</goal></goals>
                        <configuration>
                            <rules>
                                <requireJavaVersion>
                                    <version>${maven.compiler.release}</version>
                                    <message>Java ${maven.compiler.release} or newer is needed, ${java.home} is ${java.version}; set JAVA_HOME</message>
                                </requireJavaVersion>
                                <requireMavenVersion>
                                    <version>3.10</version>
                                    <message>Maven 3.10 or newer is needed, this is ${maven.version}; run ./mvnw</message>
                                </requireMavenVersion>
                            </rules>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- A plain ./mvnw verify sets this property (see .mvn/verify). Every other command builds everything. -->
        <profile>
            <id>default-tier</id>
            <activation><property><name>default-tier</name></property></activation>
            <properties>
                <release.phase>none</release.phase>
            </properties>
        </profile>
        <profile>
            <id>complete</id>
            <activation><property><name>!default-tier</name></property></activation>
            <modules>
                <module>chaos-tests/clients/rocketmq-4.3.2</module>
                <module>chaos-tests/clients/rocketmq-4.9.8</module>
                <module>chaos-tests/clients/rocketmq-5.5.1</module>
                <module>chaos-tests/clients/mqadmin-5.5.1</module>
                <module>chaos-tests/clients/grpc-java-5.2.2</module>
                <module>ops/distribution</module>
                <module>tests/system-tests</module>
            </modules>
        </profile>
        <!-- The compiler warns of a class path entry that does not exist. This empty set of resources creates target/classes. -->
        <profile>
            <id>without-sources</id>
            <activation><file><missing>${basedir}/src/main</missing></file></activation>
            <build>
                <resources><resource><directory>.</directory><includes><include>nothing</include></includes></resource></resources>
            </build>
        </profile>
        <!-- Only the unit tests. The tiers run them and the *IT classes in one pool of JVMs, so that computing and waiting overlap. -->
        <profile>
            <id>unit</id>
            <properties>
                <surefire.excludes>**/*IT.java,**/*$*</surefire.excludes>
            </properties>
        </profile>
        <!-- The system tier: the module system-tests, and the tests of other modules that are tagged "system". -->
        <profile>
            <id>system</id>
            <properties>
                <groups>system</groups>
                <excluded.test.groups>long,release</excluded.test.groups>
            </properties>
        </profile>
        <!-- A test that would skip itself fails instead. -->
        <profile>
            <id>ci</id>
            <activation><property><name>env.CI</name><value>true</value></property></activation>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-compiler-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>default-testCompile</id>
                                <configuration>
                                    <compileSourceRoots>
                                        <root>${project.build.testSourceDirectory}</root>
                                        <root>${maven.multiModuleProjectDirectory}/testkit/src/ci/java</root>
                                    </compileSourceRoots>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <configuration>
                            <additionalClasspathElements>
                                <element>${maven.multiModuleProjectDirectory}/testkit/src/ci/resources</element>
                            </additionalClasspathElements>
                            <systemPropertyVariables>
                                <junit.jupiter.extensions.autodetection.enabled>true</junit.jupiter.extensions.autodetection.enabled>
                            </systemPropertyVariables>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!-- Error Prone, NullAway and the compiler's warnings, for .ci/lint. -->
        <profile>
            <id>lint</id>
            <properties>
                <maven.compiler.showWarnings>true</maven.compiler.showWarnings>
            </properties>
            <build>
                <!-- So that it can run beside the tests. -->
                <directory>${project.basedir}/target/lint</directory>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-compiler-plugin</artifactId>
                        <configuration>
                            <compilerArgs>
                                <arg>-XDcompilePolicy=simple</arg>
                                <arg>--should-stop=ifError=FLOW</arg>
                                <arg>-Xmaxwarns</arg><arg>10000</arg>
                                <arg>-Xlint:all,-processing,-serial,-classfile,-try</arg>
                                <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/generated.* -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Mixin,picocli.CommandLine.Spec,picocli.CommandLine.Parameters -Xep:MissingSummary:OFF -Xep:EqualsGetClass:OFF -Xep:DefaultLocale:ERROR -Xep:StringCaseLocaleUsage:ERROR -Xep:DefaultCharset:ERROR -Xep:JavaTimeDefaultTimeZone:ERROR</arg>
                            </compilerArgs>
                            <annotationProcessorPaths combine.children="append">
                                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
                                <path><groupId>com.uber.nullaway</groupId><artifactId>nullaway</artifactId><version>${nullaway.version}</version></path>
                            </annotationProcessorPaths>
                        </configuration>
                        <executions>
                            <execution>
                                <id>default-testCompile</id>
                                <configuration>
                                    <compilerArgs combine.self="override">
                                        <arg>-XDcompilePolicy=simple</arg>
                                        <arg>--should-stop=ifError=FLOW</arg>
                                        <arg>-Xmaxwarns</arg><arg>10000</arg>
                                        <arg>-Xlint:all,-processing,-serial,-classfile,-try</arg>
                                        <arg>-Xplugin:ErrorProne -XepExcludedPaths:.*/generated.* -Xep:NullAway:OFF -Xep:MissingSummary:OFF -Xep:EqualsGetClass:OFF</arg>
                                    </compilerArgs>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
