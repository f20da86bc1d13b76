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

    <artifactId>triadmq-distribution</artifactId>
    <packaging>pom</packaging>
    <name>TriadMQ :: distribution</name>
    <description>
        Packs ops/target/triadmq-VERSION.tar.gz. The archive holds the chaos harness, which is built after ops, so ops cannot
        pack it. The triad script does not build this module.
    </description>

    <properties>
        <licences.target>archive</licences.target>
        <maven.install.skip>true</maven.install.skip>
        <maven.deploy.skip>true</maven.deploy.skip>
    </properties>

    <dependencies>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-ops</artifactId></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-chaos-tests</artifactId></dependency>
        <dependency><groupId>io.triadmq</groupId><artifactId>triadmq-examples</artifactId><version>${project.version}</version></dependency>
        <!-- For the archive's Maven repository. The archive has none of their libraries. -->
        <dependency>
            <groupId>io.triadmq</groupId><artifactId>triadmq-spring-boot-starter</artifactId><version>${project.version}</version>
            <scope>provided</scope>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
        <dependency>
            <groupId>io.triadmq</groupId><artifactId>triadmq-testkit</artifactId>
            <scope>provided</scope>
            <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-clean-plugin</artifactId>
                <executions>
                    <execution><id>no-stale-licences</id><phase>prepare-package</phase><goals><goal>clean</goal></goals></execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>license-maven-plugin</artifactId>
                <version>2.11.1</version>
                <executions>
                    <execution>
                        <id>third-party-list</id>
                        <phase>prepare-package</phase>
                        <goals><goal>add-third-party</goal></goals>
                        <configuration>
                            <acceptPomPackaging>true</acceptPomPackaging>
                            <excludedScopes>test,provided,system</excludedScopes>
                            <excludedGroups>^io\.triadmq</excludedGroups>
                            <failOnMissing>true</failOnMissing>
                            <sortArtifactByName>true</sortArtifactByName>
                            <fileTemplate>${project.basedir}/src/main/third-party.ftl</fileTemplate>
                            <outputDirectory>${project.build.directory}/legal</outputDirectory>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution><id>licences</id><phase>prepare-package</phase></execution>
                    <!--
                        The archive has ops/deploy as deploy, the SQL scripts in sql, and no sources: links to those become text. It has the
                        pages that lie beside the sources, if the manual's index lists them. ArchiveIT checks the remaining links.
                    -->
                    <execution>
                        <id>manual</id>
                        <phase>prepare-package</phase>
                        <goals><goal>run</goal></goals>
                        <configuration>
                            <target>
                                <delete dir="${project.build.directory}/manual"/>
                                <copy todir="${project.build.directory}/manual" encoding="UTF-8" overwrite="true">
                                    <fileset dir="${project.basedir}/../.."
                                             includes="README*.md CHANGELOG.md CONTRIBUTING.md SECURITY.md docs/**/*.md"/>
                                    <fileset dir="${project.basedir}/../.."
                                             includes="protocol/PROTOCOL.md raft-log/FORMAT.md broker/BACKUP-FORMAT.md tests/README.md chaos-tests/README.md ops/release/README.md"/>
                                    <filterchain>
                                        <replaceregex flags="g" replace="\1deploy/" pattern="(\]\([./]*)ops/deploy/"/>
                                        <replaceregex flags="g" replace="\1sql/\2" pattern="(\]\([./]*)(?:client|ops)/src/main/resources/[^)]*/([\w-]+\.sql)"/>
                                        <replaceregex flags="g" replace="\1"
                                                      pattern="\[([^\[\]]+)\]\([./]*(?![\w-]+/(release/)?[A-Z-]+\.md)(broker|chaos-tests|client|nameserver|ops|protocol|raft-log|testkit|tests)/[^)]*\)"/>
                                        <!-- The rest that the archive lacks: the benchmarks, and what those pages link to in their own directory. -->
                                        <replaceregex flags="g" replace="\1"
                                                      pattern="\[([^\[\]]+)\]\(([./]*bench/|([\w-]+/)?src/(?&lt;!examples/src/)|jepsen/|features\.txt)[^)]*\)"/>
                                    </filterchain>
                                </copy>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-assembly-plugin</artifactId>
                <version>3.8.0</version>
                <executions>
                    <execution>
                        <id>archive</id>
                        <phase>package</phase>
                        <goals><goal>single</goal></goals>
                        <configuration>
                            <descriptors><descriptor>src/main/archive.xml</descriptor></descriptors>
                            <finalName>triadmq-${project.version}</finalName>
                            <appendAssemblyId>false</appendAssemblyId>
                            <attach>false</attach>
                            <tarLongFileMode>posix</tarLongFileMode>
                            <outputDirectory>${project.basedir}/../target</outputDirectory>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- The archive's Maven repository. A quick build has none, because it makes no Javadoc. -->
        <profile>
            <id>published</id>
            <activation><property><name>!quick</name></property></activation>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-antrun-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>repository</id>
                                <phase>prepare-package</phase>
                                <goals><goal>run</goal></goals>
                                <configuration>
                                    <target><ant antfile="${project.basedir}/src/main/repository.xml" dir="${project.basedir}"/></target>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!-- The CycloneDX SBOM of the archive, for ops/release/build. -->
        <profile>
            <id>sbom</id>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.cyclonedx</groupId>
                        <artifactId>cyclonedx-maven-plugin</artifactId>
                        <version>2.9.3</version>
                        <executions>
                            <execution>
                                <id>sbom</id>
                                <phase>package</phase>
                                <goals><goal>makeBom</goal></goals>
                                <configuration>
                                    <projectType>application</projectType>
                                    <outputFormat>json</outputFormat>
                                    <outputName>triadmq-${project.version}.cdx</outputName>
                                    <skipNotDeployed>false</skipNotDeployed>
                                    <skipAttach>true</skipAttach>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
