<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.epona</groupId>
        <artifactId>epona-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>epona-consensus</artifactId>
    <name>Aeron Cluster, with Epona's corrections</name>
    <description>Aeron Cluster, relocated to io.epona.shaded, and corrected where it deviates from Raft.</description>

    <properties>
        <instrumented.stamp>${project.build.directory}/instrumented-${aeron.version}</instrumented.stamp>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.epona</groupId>
            <artifactId>epona-buffer</artifactId>
        </dependency>
        <dependency>
            <groupId>io.aeron</groupId>
            <artifactId>aeron-archive</artifactId>
        </dependency>
    </dependencies>

    <build>
        <resources>
            <resource>
                <directory>src/main/resources</directory>
                <filtering>true</filtering>
            </resource>
            <resource>
                <directory>${epona.root}</directory>
                <targetPath>META-INF</targetPath>
                <includes>
                    <include>LICENSE</include>
                </includes>
            </resource>
        </resources>
        <plugins>
            <!-- Writes Aeron Cluster's instrumented classes into target/classes, where the corrections compile against them. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-antrun-plugin</artifactId>
                <dependencies>
                    <dependency>
                        <groupId>io.aeron</groupId>
                        <artifactId>aeron-cluster</artifactId>
                        <version>${aeron.version}</version>
                        <exclusions>
                            <exclusion>
                                <groupId>*</groupId>
                                <artifactId>*</artifactId>
                            </exclusion>
                        </exclusions>
                    </dependency>
                    <dependency>
                        <groupId>io.aeron</groupId>
                        <artifactId>aeron-archive</artifactId>
                        <version>${aeron.version}</version>
                        <exclusions>
                            <exclusion>
                                <groupId>*</groupId>
                                <artifactId>*</artifactId>
                            </exclusion>
                        </exclusions>
                    </dependency>
                    <dependency>
                        <groupId>org.ow2.asm</groupId>
                        <artifactId>asm-commons</artifactId>
                        <version>${asm.version}</version>
                    </dependency>
                </dependencies>
                <executions>
                    <execution>
                        <id>generate-sbe-codecs</id>
                        <phase>none</phase>
                    </execution>
                    <execution>
                        <id>instrument-aeron</id>
                        <phase>process-resources</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target xmlns:unless="ant:unless">
                                <condition property="instrumented">
                                    <and>
                                        <uptodate srcfile="${project.basedir}/src/build/java/AeronInstrumenter.java" targetfile="${instrumented.stamp}" />
                                        <available file="${project.build.outputDirectory}/io/epona/shaded" />
                                    </and>
                                </condition>
                                <sequential unless:set="instrumented">
                                    <delete>
                                        <fileset dir="${project.build.directory}" includes="instrumented-*,classes/**/*.class" />
                                    </delete>
                                    <mkdir dir="${project.build.directory}/build-classes" />
                                    <javac srcdir="${project.basedir}/src/build/java" destdir="${project.build.directory}/build-classes" classpathref="maven.plugin.classpath" includeantruntime="false" release="${maven.compiler.release}">
                                        <compilerarg line="-Xlint:all,-path -Werror" />
                                    </javac>
                                    <java classname="AeronInstrumenter" classpathref="maven.plugin.classpath" classpath="${project.build.directory}/build-classes" fork="true" timeout="300000" failonerror="true">
                                        <arg value="${project.build.outputDirectory}" />
                                    </java>
                                    <touch file="${instrumented.stamp}" />
                                </sequential>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
