<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.epona</groupId>
        <artifactId>epona-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>epona-client-javax</artifactId>
    <name>Epona client for JMS 2.0</name>
    <description>The client of Epona for applications that import javax.jms. Generated from the sources of epona-client.</description>

    <properties>
        <!-- Runs in applications and servers that are on Java 17. -->
        <maven.compiler.release>17</maven.compiler.release>
        <epona.api>io/epona/jms/*.java,io/epona/jms/admin/*.java,io/epona/jms/check/*.java,io/epona/jms/destination/*.java,io/epona/jms/jndi/*.java</epona.api>
        <!-- The two long tables of cases run only in the profile "javax". -->
        <epona.tests>**/*Test.java, !SelectorTest, !ConversionTest</epona.tests>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.epona</groupId>
            <artifactId>epona-protocol</artifactId>
        </dependency>
        <!-- Not jakarta.jms-api 2.0, which Maven would replace with version 3 if another dependency requires that. -->
        <dependency>
            <groupId>javax.jms</groupId>
            <artifactId>javax.jms-api</artifactId>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-api</artifactId>
        </dependency>

        <dependency>
            <groupId>io.epona</groupId>
            <artifactId>epona-broker</artifactId>
            <scope>test</scope>
        </dependency>
        <!-- Tests load it with a class loader of their own; only its API is on their class path. -->
        <dependency>
            <groupId>io.epona</groupId>
            <artifactId>epona-client</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>io.epona</groupId>
            <artifactId>epona-test-support</artifactId>
        </dependency>
    </dependencies>

    <build>
        <sourceDirectory>${project.build.directory}/generated-sources/javax/java</sourceDirectory>
        <resources>
            <resource>
                <directory>${project.build.directory}/generated-sources/javax/resources</directory>
            </resource>
        </resources>
        <testResources>
            <testResource>
                <directory>${project.build.directory}/generated-test-sources/javax/resources</directory>
            </testResource>
        </testResources>
        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution>
                        <id>generate-sbe-codecs</id>
                        <phase>none</phase>
                    </execution>
                    <execution>
                        <id>generate-javax-sources</id>
                        <phase>generate-sources</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target>
                                <ant antfile="generate.xml" target="client" />
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>build-helper-maven-plugin</artifactId>
                <executions>
                    <execution>
                        <id>add-conformance-tests</id>
                        <goals>
                            <goal>add-test-source</goal>
                        </goals>
                        <configuration>
                            <sources>
                                <source>${project.build.directory}/generated-test-sources/javax/java</source>
                            </sources>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>locate-jakarta-client</id>
                        <phase>process-test-classes</phase>
                        <goals>
                            <goal>properties</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <configuration>
                    <includes>
                        <include>**/interop/*Test.java</include>
                    </includes>
                    <classpathDependencyExcludes>io.epona:epona-client</classpathDependencyExcludes>
                    <systemPropertyVariables>
                        <epona.jakartaClient>${io.epona:epona-client:jar}</epona.jakartaClient>
                    </systemPropertyVariables>
                </configuration>
                <executions>
                    <execution>
                        <id>conformance</id>
                        <goals>
                            <goal>test</goal>
                        </goals>
                        <configuration>
                            <includes>
                                <include>${epona.tests}, !**/interop/*</include>
                            </includes>
                            <skip>${epona.skipReruns}</skip>
                            <groups combine.self="override" />
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <profile>
            <id>javax</id>
            <properties>
                <epona.skipReruns>false</epona.skipReruns>
                <epona.tests>**/*Test.java</epona.tests>
            </properties>
        </profile>
    </profiles>
</project>
