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

    <artifactId>triadmq-protocol-shaded</artifactId>
    <name>TriadMQ :: protocol-shaded</name>
    <description>The protocol module with a private Netty and Jackson, for applications that use the client.</description>

    <dependencies>
        <!-- It is inside the jar, with its Netty and Jackson. Optional, so that applications do not inherit them. -->
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-protocol</artifactId><optional>true</optional></dependency>
        <!-- Their native libraries bind to the names of their classes, so they cannot be relocated. -->
        <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
        <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-jar-plugin</artifactId>
                <!-- Otherwise the last build's shaded jar is kept, and its classes win over the new ones. -->
                <configuration>
                    <forceCreation>true</forceCreation>
                    <skipIfEmpty>false</skipIfEmpty>
                    <archive><manifestEntries><Automatic-Module-Name>io.triadmq.protocol</Automatic-Module-Name></manifestEntries></archive>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-shade-plugin</artifactId>
                <version>3.6.2</version>
                <configuration>
                    <createDependencyReducedPom>false</createDependencyReducedPom>
                </configuration>
                <executions>
                    <execution>
                        <id>libraries</id>
                        <phase>package</phase>
                        <goals><goal>shade</goal></goals>
                        <configuration>
                            <artifactSet>
                                <includes>
                                    <include>io.triadmq:triadmq-protocol</include>
                                    <include>io.netty:*</include>
                                    <include>tools.jackson.core:*</include>
                                    <include>com.fasterxml.jackson.core:jackson-annotations</include>
                                </includes>
                            </artifactSet>
                            <filters>
                                <filter>
                                    <artifact>*:*</artifact>
                                    <!-- These describe the libraries under their own names, which are the application's. -->
                                    <excludes>
                                        <exclude>module-info.class</exclude>
                                        <exclude>META-INF/INDEX.LIST</exclude>
                                        <exclude>META-INF/io.netty.versions.properties</exclude>
                                        <exclude>META-INF/maven/io.netty/netty-tcnative-boringssl-static/**</exclude>
                                        <exclude>META-INF/maven/io.netty/netty-transport-native-epoll/**</exclude>
                                        <exclude>META-INF/native-image/**</exclude>
                                        <exclude>META-INF/services/**</exclude>
                                        <exclude>META-INF/versions/**</exclude>
                                        <!-- Their names collide. The licence step gives each library's texts a directory. -->
                                        <exclude>**/*LICENSE</exclude>
                                        <exclude>META-INF/LICENSE*</exclude>
                                        <exclude>META-INF/NOTICE*</exclude>
                                        <exclude>META-INF/license/**</exclude>
                                    </excludes>
                                </filter>
                            </filters>
                            <relocations>
                                <relocation><pattern>io.netty</pattern><shadedPattern>io.triadmq.shaded.io.netty</shadedPattern></relocation>
                                <relocation><pattern>tools.jackson</pattern><shadedPattern>io.triadmq.shaded.tools.jackson</shadedPattern></relocation>
                                <!-- Its signatures have Jackson's types. An embedded server must find the plain form, also if this jar comes first. -->
                                <relocation><pattern>io.triadmq.protocol.json</pattern><shadedPattern>io.triadmq.shaded.io.triadmq.protocol.json</shadedPattern></relocation>
                                <relocation>
                                    <pattern>com.fasterxml.jackson</pattern>
                                    <shadedPattern>io.triadmq.shaded.com.fasterxml.jackson</shadedPattern>
                                </relocation>
                                <!-- Netty looks for its native library under the prefix of its package. -->
                                <relocation>
                                    <pattern>META-INF/native/libnetty</pattern>
                                    <shadedPattern>META-INF/native/libio_triadmq_shaded_netty</shadedPattern>
                                    <rawString>true</rawString>
                                </relocation>
                            </relocations>
                            <transformers>
                                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
                            </transformers>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- The published POM and the licence texts. The quick build of the triad script leaves them out. -->
        <profile>
            <id>published</id>
            <activation><property><name>!quick</name></property></activation>
            <build>
                <plugins>
                    <plugin><groupId>org.codehaus.mojo</groupId><artifactId>flatten-maven-plugin</artifactId></plugin>
                    <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-antrun-plugin</artifactId></plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
