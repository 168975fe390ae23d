<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.epona</groupId>
        <artifactId>epona-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
    </parent>

    <artifactId>epona-journal</artifactId>
    <name>Epona journal</name>
    <description>An append-only record log with group commit.</description>

    <properties>
        <!-- The classes that applications pass to the client or the embedded broker. -->
        <epona.api>io/epona/journal/DurabilityLevel.java,io/epona/journal/JournalConfig.java</epona.api>
        <!-- These tests spend their time in checksums and scans, where C2 pays off. -->
        <epona.test.jit>-XX:TieredStopAtLevel=4</epona.test.jit>
        <epona.sbe.schema>epona-journal.xml</epona.sbe.schema>
        <!-- Jazzer loads an agent and native code; these flags suppress the JVM's warnings about that. -->
        <epona.fuzz.flags>-Xshare:off -XX:+EnableDynamicAgentLoading --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow</epona.fuzz.flags>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.epona</groupId>
            <artifactId>epona-buffer</artifactId>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-api</artifactId>
        </dependency>
        <dependency>
            <groupId>org.hdrhistogram</groupId>
            <artifactId>HdrHistogram</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>com.code-intelligence</groupId>
            <artifactId>jazzer-junit</artifactId>
            <version>0.30.0</version>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.epona</groupId>
            <artifactId>epona-test-support</artifactId>
        </dependency>
        <dependency>
            <groupId>jakarta.tck</groupId>
            <artifactId>sigtest-maven-plugin</artifactId>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-antrun-plugin</artifactId>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>build-helper-maven-plugin</artifactId>
                <executions>
                    <!-- The simulated disk, which the tests of journal and broker share. -->
                    <execution>
                        <id>add-fixtures</id>
                        <goals>
                            <goal>add-test-source</goal>
                        </goals>
                        <configuration>
                            <sources>
                                <source>${epona.root}/journal/src/fixtures/java</source>
                            </sources>
                        </configuration>
                    </execution>
                    <execution>
                        <id>add-sbe-sources</id>
                        <goals>
                            <goal>add-source</goal>
                        </goals>
                        <configuration>
                            <sources>
                                <source>${project.build.directory}/generated-sources/sbe</source>
                            </sources>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <!-- Jazzer instruments the whole JVM, so it gets one of its own. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default-test</id>
                        <configuration>
                            <excludes>
                                <exclude>**/*FuzzTest.java</exclude>
                            </excludes>
                        </configuration>
                    </execution>
                    <execution>
                        <id>fuzz-test</id>
                        <goals>
                            <goal>test</goal>
                        </goals>
                        <configuration>
                            <includes>
                                <include>**/*FuzzTest.java</include>
                            </includes>
                            <argLine>${epona.test.jvm} ${epona.fuzz.flags}</argLine>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- mvn -Psoak -pl journal -am verify: runs the model test for epona.minutes. -->
        <profile>
            <id>soak</id>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <configuration>
                            <systemPropertyVariables>
                                <epona.minutes>60</epona.minutes>
                            </systemPropertyVariables>
                        </configuration>
                        <executions>
                            <execution>
                                <id>default-test</id>
                                <configuration>
                                    <includes>
                                        <include>**/ModelTest.java</include>
                                    </includes>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!-- mvn -Pfuzz -pl journal -am verify: fuzzes for ten minutes, and saves failing inputs under src/test/resources. -->
        <profile>
            <id>fuzz</id>
            <properties>
                <epona.excludedTags />
                <epona.test.timeout>15m</epona.test.timeout>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <configuration>
                            <environmentVariables>
                                <JAZZER_FUZZ>1</JAZZER_FUZZ>
                            </environmentVariables>
                        </configuration>
                        <executions>
                            <execution>
                                <id>default-test</id>
                                <configuration>
                                    <skip>true</skip>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
