<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <!-- No parent: whoever imports this would get the versions of all that Epona is built with. -->
    <groupId>io.epona</groupId>
    <artifactId>epona-bom</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <packaging>pom</packaging>

    <name>Epona BOM</name>
    <description>The versions of Epona's artifacts that belong together.</description>
    <inceptionYear>2026</inceptionYear>
    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
        </license>
    </licenses>
    <developers>
        <developer>
            <name>Epona contributors</name>
        </developer>
    </developers>
    <!-- A release says where the project is: see CONTRIBUTING.md. -->
    <scm>
        <connection>scm:git:${epona.url}</connection>
        <url>${epona.url}</url>
    </scm>
    <url>${epona.url}</url>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>io.epona</groupId>
                <artifactId>epona-shaded</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.epona</groupId>
                <artifactId>epona-buffer</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.epona</groupId>
                <artifactId>epona-journal</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.epona</groupId>
                <artifactId>epona-protocol</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.epona</groupId>
                <artifactId>epona-client</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.epona</groupId>
                <artifactId>epona-broker</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.epona</groupId>
                <artifactId>epona-cluster</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.epona</groupId>
                <artifactId>epona-ra</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.epona</groupId>
                <artifactId>epona-ra</artifactId>
                <version>${project.version}</version>
                <type>rar</type>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <build>
        <pluginManagement>
            <plugins>
                <!-- Here as well, so that the whole can be formatted by one command. -->
                <plugin>
                    <groupId>com.diffplug.spotless</groupId>
                    <artifactId>spotless-maven-plugin</artifactId>
                    <version>3.0.0</version>
                </plugin>
            </plugins>
        </pluginManagement>
        <plugins>
            <!-- The version of the other modules: it takes the same options. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-deploy-plugin</artifactId>
                <version>3.1.3</version>
            </plugin>
        </plugins>
    </build>
    <profiles>
        <profile>
            <id>release</id>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>flatten-maven-plugin</artifactId>
                        <version>1.7.3</version>
                        <configuration>
                            <flattenMode>bom</flattenMode>
                            <outputDirectory>${project.build.directory}</outputDirectory>
                            <updatePomFile>true</updatePomFile>
                        </configuration>
                        <executions>
                            <execution>
                                <id>flatten</id>
                                <goals>
                                    <goal>flatten</goal>
                                </goals>
                                <phase>process-resources</phase>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
