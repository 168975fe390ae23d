<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.epona</groupId>
        <artifactId>epona-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>epona-broker</artifactId>
    <name>Epona broker</name>
    <description>The Epona broker, embedded in an application or as a standalone process.</description>

    <properties>
        <!-- Nearly all other modules wait for this one. -->
        <forkCount>2</forkCount>
        <!-- Single-threaded simulations take a tenth less CPU time with this collector. -->
        <epona.test.gc>-XX:+UseSerialGC</epona.test.gc>
        <epona.sbe.schema>epona-effects.xml</epona.sbe.schema>
        <epona.api>io/epona/broker/*.java,io/epona/broker/settings/*.java,io/epona/broker/users/DirectorySettings.java,io/epona/broker/users/LoginRefusedException.java,io/epona/broker/users/UserDirectory.java</epona.api>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.epona</groupId>
            <artifactId>epona-journal</artifactId>
        </dependency>
        <dependency>
            <groupId>io.epona</groupId>
            <artifactId>epona-protocol</artifactId>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-api</artifactId>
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
                    <!-- The simulated disk and cluster, which the tests of several modules share. -->
                    <execution>
                        <id>add-fixtures</id>
                        <goals>
                            <goal>add-test-source</goal>
                        </goals>
                        <configuration>
                            <sources>
                                <source>${epona.root}/journal/src/fixtures/java</source>
                                <source>${project.basedir}/src/fixtures/java</source>
                            </sources>
                        </configuration>
                    </execution>
                    <!-- The model-based test backs up and restores with the real tools. Their module depends on this
                         one, so a test dependency would be a cycle. -->
                    <execution>
                        <id>add-tools</id>
                        <goals>
                            <goal>add-test-source</goal>
                        </goals>
                        <configuration>
                            <sources>
                                <source>${epona.root}/jms-provider/tools/src/main/java</source>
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
        </plugins>
    </build>

    <profiles>
        <!-- mvn -Psoak -pl jms-provider/broker -am verify: runs each seeded test for epona.minutes. -->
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
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
