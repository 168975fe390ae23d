<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd" child.project.url.inherit.append.path="false">
    <modelVersion>4.0.0</modelVersion>

    <groupId>io.epona</groupId>
    <artifactId>epona-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <packaging>pom</packaging>

    <name>Epona</name>
    <description>A Jakarta Messaging 3.1 provider whose store is an append-only journal.</description>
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
    <scm child.scm.connection.inherit.append.path="false" child.scm.url.inherit.append.path="false">
        <connection>scm:git:${epona.url}</connection>
        <url>${epona.url}</url>
    </scm>
    <url>${epona.url}</url>

    <modules>
        <module>bom</module>
        <module>test-support</module>
        <module>shaded</module>
        <module>buffer</module>
        <module>journal</module>
        <module>jms-provider/protocol</module>
        <module>jms-provider/client</module>
        <module>jms-provider/broker</module>
        <module>cluster-aeron</module>
        <module>jms-provider/server</module>
        <module>ra-adapter</module>
        <module>javax/client</module>
        <module>javax/ra</module>
        <module>jms-provider/distribution</module>
        <module>tck-tests</module>
        <module>perf</module>
        <module>examples</module>
        <module>test-summary</module>
    </modules>

    <properties>
        <maven.compiler.release>17</maven.compiler.release>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>
        <epona.root>${maven.multiModuleProjectDirectory}</epona.root>
        <maven.deploy.skip>false</maven.deploy.skip>
        <!-- The phase in which config/api is written anew: see CONTRIBUTING.md. -->
        <epona.api.write>none</epona.api.write>
        <!-- Deadlines of a test or life-cycle method, and of a test JVM. The JVM's own deadline dumps the threads; Surefire's,
             in seconds, is for a JVM that cannot even do that. -->
        <epona.test.timeout>3m</epona.test.timeout>
        <epona.test.forkTimeout>30m</epona.test.forkTimeout>
        <surefire.timeout>2100</surefire.timeout>
        <!-- Test JVMs at once: while one waits for a timer, the disk or a child process, the other uses the cores. -->
        <forkCount>2</forkCount>
        <!-- C2 would take half the CPU time of these short runs. The long ones have it. -->
        <epona.test.jit>-XX:TieredStopAtLevel=1</epona.test.jit>
        <epona.test.jvm>-ea -Xmx512m ${epona.test.jit} -XX:ReservedCodeCacheSize=240m -Djava.io.tmpdir=&quot;${project.build.directory}&quot; -Djunit.jupiter.execution.timeout.default=${epona.test.timeout} -Depona.test.forkTimeout=${epona.test.forkTimeout}</epona.test.jvm>

        <aeron.version>1.51.0</aeron.version>
        <!-- Agrona is the version that Aeron asks for. -->
        <agrona.version>2.4.1</agrona.version>
        <archunit.version>1.5.0</archunit.version>
        <hdrhistogram.version>2.2.2</hdrhistogram.version>
        <jackson.version>2.22.3</jackson.version>
        <jms-api.version>3.1.0</jms-api.version>
        <junit.version>5.14.4</junit.version>
        <logback.version>1.5.38</logback.version>
        <netty.version>4.2.18.Final</netty.version>
        <picocli.version>4.7.7</picocli.version>
        <prometheus.version>1.10.0</prometheus.version>
        <sbe.version>1.37.1</sbe.version>
        <slf4j.version>2.0.20</slf4j.version>

        <checkstyle.version>12.3.1</checkstyle.version>
        <palantir-java-format.version>2.90.0</palantir-java-format.version>
    </properties>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>org.junit</groupId>
                <artifactId>junit-bom</artifactId>
                <version>${junit.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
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
                <artifactId>epona-test-support</artifactId>
                <version>${project.version}</version>
                <scope>test</scope>
            </dependency>
            <dependency>
                <groupId>io.aeron</groupId>
                <artifactId>aeron-cluster</artifactId>
                <version>${aeron.version}</version>
                <exclusions>
                    <exclusion>
                        <groupId>io.aeron</groupId>
                        <artifactId>aeron-annotations</artifactId>
                    </exclusion>
                </exclusions>
            </dependency>
            <dependency>
                <groupId>org.agrona</groupId>
                <artifactId>agrona</artifactId>
                <version>${agrona.version}</version>
            </dependency>
            <dependency>
                <groupId>jakarta.jms</groupId>
                <artifactId>jakarta.jms-api</artifactId>
                <version>${jms-api.version}</version>
            </dependency>
            <dependency>
                <groupId>info.picocli</groupId>
                <artifactId>picocli</artifactId>
                <version>${picocli.version}</version>
            </dependency>
            <dependency>
                <groupId>org.slf4j</groupId>
                <artifactId>slf4j-api</artifactId>
                <version>${slf4j.version}</version>
            </dependency>
            <dependency>
                <groupId>com.fasterxml.jackson.core</groupId>
                <artifactId>jackson-core</artifactId>
                <version>${jackson.version}</version>
            </dependency>
            <dependency>
                <groupId>io.prometheus</groupId>
                <artifactId>prometheus-metrics-exposition-textformats</artifactId>
                <version>${prometheus.version}</version>
            </dependency>
            <dependency>
                <groupId>ch.qos.logback</groupId>
                <artifactId>logback-classic</artifactId>
                <version>${logback.version}</version>
            </dependency>
            <dependency>
                <groupId>org.hdrhistogram</groupId>
                <artifactId>HdrHistogram</artifactId>
                <version>${hdrhistogram.version}</version>
            </dependency>
            <dependency>
                <groupId>com.tngtech.archunit</groupId>
                <artifactId>archunit</artifactId>
                <version>${archunit.version}</version>
                <scope>test</scope>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <dependencies>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <pluginManagement>
            <plugins>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-clean-plugin</artifactId>
                    <version>3.4.0</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-resources-plugin</artifactId>
                    <version>3.3.1</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-jar-plugin</artifactId>
                    <version>3.4.2</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-failsafe-plugin</artifactId>
                    <version>3.5.4</version>
                    <configuration>
                        <forkedProcessTimeoutInSeconds>${surefire.timeout}</forkedProcessTimeoutInSeconds>
                    </configuration>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-install-plugin</artifactId>
                    <version>3.1.3</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-deploy-plugin</artifactId>
                    <version>3.1.3</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-dependency-plugin</artifactId>
                    <version>3.8.1</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-assembly-plugin</artifactId>
                    <version>3.7.1</version>
                </plugin>
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-shade-plugin</artifactId>
                    <version>3.6.1</version>
                </plugin>
                <plugin>
                    <groupId>org.codehaus.mojo</groupId>
                    <artifactId>build-helper-maven-plugin</artifactId>
                    <version>3.6.1</version>
                </plugin>
                <!-- Compares the public packages with config/api: the build fails when something that was there is gone or
                     has changed. A module with an API names this plugin and sets epona.api.packages. -->
                <plugin>
                    <groupId>jakarta.tck</groupId>
                    <artifactId>sigtest-maven-plugin</artifactId>
                    <version>2.6</version>
                    <configuration>
                        <sigfile>${epona.root}/config/api/${project.artifactId}.sig</sigfile>
                        <packages>${epona.api.packages}</packages>
                        <attach>false</attach>
                    </configuration>
                    <executions>
                        <execution>
                            <id>write-api</id>
                            <phase>${epona.api.write}</phase>
                            <goals>
                                <goal>generate</goal>
                            </goals>
                        </execution>
                        <execution>
                            <id>check-api</id>
                            <phase>test</phase>
                            <goals>
                                <goal>check</goal>
                            </goals>
                        </execution>
                    </executions>
                </plugin>
                <!-- Generates SBE codecs from src/main/resources/sbe/*.xml; a module that owns a schema names this plugin
                     and sets epona.sbe.schema. sbe-tool runs in a JVM of its own because Agrona needs a flag there. -->
                <plugin>
                    <groupId>org.apache.maven.plugins</groupId>
                    <artifactId>maven-antrun-plugin</artifactId>
                    <version>3.1.0</version>
                    <dependencies>
                        <dependency>
                            <groupId>uk.co.real-logic</groupId>
                            <artifactId>sbe-tool</artifactId>
                            <version>${sbe.version}</version>
                        </dependency>
                    </dependencies>
                    <executions>
                        <execution>
                            <id>generate-sbe-codecs</id>
                            <phase>generate-sources</phase>
                            <goals>
                                <goal>run</goal>
                            </goals>
                            <configuration>
                                <target>
                                    <uptodate property="sbe.uptodate" targetfile="${project.build.directory}/generated-sources/sbe/.generated">
                                        <srcfiles dir="${project.basedir}/src/main/resources/sbe" includes="*.xml" />
                                        <srcfiles dir="${project.basedir}" includes="pom.xml" />
                                    </uptodate>
                                    <delete dir="${project.build.directory}/generated-sources/sbe" unless:set="sbe.uptodate" xmlns:unless="ant:unless" />
                                    <mkdir dir="${project.build.directory}/generated-sources/sbe" />
                                    <java classname="uk.co.real_logic.sbe.SbeTool" classpathref="maven.plugin.classpath" fork="true" timeout="300000" failonerror="true" unless:set="sbe.uptodate" xmlns:unless="ant:unless">
                                        <jvmarg value="--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED" />
                                        <jvmarg value="-Dsbe.output.dir=${project.build.directory}/generated-sources/sbe" />
                                        <jvmarg value="-Dsbe.target.language=Java" />
                                        <jvmarg value="-Dsbe.validation.stop.on.error=true" />
                                        <jvmarg value="-Dsbe.validation.warnings.fatal=true" />
                                        <jvmarg value="-Dsbe.java.generate.interfaces=false" />
                                        <jvmarg value="-Dsbe.xinclude.aware=false" />
                                        <arg value="${project.basedir}/src/main/resources/sbe/${epona.sbe.schema}" />
                                    </java>
                                    <!-- The codecs use a constant that older versions of Agrona lack. -->
                                    <replace dir="${project.build.directory}/generated-sources/sbe" token=" org.agrona.collections." value=" io.epona.shaded.org.agrona.collections." unless:set="sbe.uptodate" xmlns:unless="ant:unless" />
                                    <touch file="${project.build.directory}/generated-sources/sbe/.generated" />
                                </target>
                            </configuration>
                        </execution>
                    </executions>
                </plugin>
            </plugins>
        </pluginManagement>

        <plugins>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-enforcer-plugin</artifactId>
                <version>3.5.0</version>
                <executions>
                    <execution>
                        <id>require-tools</id>
                        <goals>
                            <goal>enforce</goal>
                        </goals>
                        <configuration>
                            <rules>
                                <requireMavenVersion>
                                    <version>[3.8.7,)</version>
                                </requireMavenVersion>
                                <requireJavaVersion>
                                    <version>[17,)</version>
                                </requireJavaVersion>
                                <dependencyConvergence />
                                <banDuplicatePomDependencyVersions />
                            </rules>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-compiler-plugin</artifactId>
                <version>3.14.0</version>
                <configuration>
                    <showWarnings>true</showWarnings>
                    <compilerArgs>
                        <arg>-Xlint:all,-processing</arg>
                        <!-- What Javadoc would warn of. -->
                        <arg>-Xdoclint:html/protected,reference/protected,syntax/protected</arg>
                        <arg>-Werror</arg>
                        <!-- Joining strings takes no code made at run time, of which a start has some 50 ms. -->
                        <arg>-XDstringConcat=inline</arg>
                    </compilerArgs>
                </configuration>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-surefire-plugin</artifactId>
                <version>3.5.4</version>
                <configuration>
                    <argLine>${epona.test.jvm}</argLine>
                    <trimStackTrace>false</trimStackTrace>
                    <redirectTestOutputToFile>true</redirectTestOutputToFile>
                    <!-- The same order everywhere, in which the server's longest classes come first. -->
                    <runOrder>reversealphabetical</runOrder>
                </configuration>
            </plugin>
            <plugin>
                <groupId>com.diffplug.spotless</groupId>
                <artifactId>spotless-maven-plugin</artifactId>
                <version>3.0.0</version>
                <configuration>
                    <java>
                        <includes>
                            <include>src/main/java/**/*.java</include>
                            <include>src/test/java/**/*.java</include>
                            <include>src/fixtures/java/**/*.java</include>
                        </includes>
                        <palantirJavaFormat>
                            <version>${palantir-java-format.version}</version>
                        </palantirJavaFormat>
                        <removeUnusedImports />
                        <importOrder />
                    </java>
                </configuration>
                <executions>
                    <execution>
                        <id>check-format</id>
                        <phase>validate</phase>
                        <goals>
                            <goal>check</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-checkstyle-plugin</artifactId>
                <version>3.6.0</version>
                <dependencies>
                    <dependency>
                        <groupId>com.puppycrawl.tools</groupId>
                        <artifactId>checkstyle</artifactId>
                        <version>${checkstyle.version}</version>
                    </dependency>
                </dependencies>
                <configuration>
                    <configLocation>${epona.root}/config/checkstyle.xml</configLocation>
                    <consoleOutput>false</consoleOutput>
                    <violationSeverity>warning</violationSeverity>
                    <includeTestSourceDirectory>true</includeTestSourceDirectory>
                    <sourceDirectories>
                        <sourceDirectory>${project.basedir}/src/main/java</sourceDirectory>
                    </sourceDirectories>
                    <testSourceDirectories>
                        <testSourceDirectory>${project.basedir}/src/test/java</testSourceDirectory>
                        <testSourceDirectory>${project.basedir}/src/fixtures/java</testSourceDirectory>
                    </testSourceDirectories>
                </configuration>
                <executions>
                    <execution>
                        <id>check-style</id>
                        <phase>process-test-classes</phase>
                        <goals>
                            <goal>check</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.cyclonedx</groupId>
                <artifactId>cyclonedx-maven-plugin</artifactId>
                <version>2.9.1</version>
                <inherited>false</inherited>
                <configuration>
                    <outputFormat>json</outputFormat>
                    <outputName>epona-sbom</outputName>
                    <includeTestScope>false</includeTestScope>
                    <excludeArtifactId>epona-bom,epona-examples,epona-test-support,epona-test-summary</excludeArtifactId>
                </configuration>
                <executions>
                    <execution>
                        <id>write-sbom</id>
                        <phase>package</phase>
                        <goals>
                            <goal>makeAggregateBom</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
    <profiles>
        <!-- mvn test -Pquick: the inner loop, without style checks, system tests and the classes tagged "slow". -->
        <profile>
            <id>quick</id>
            <properties>
                <spotless.check.skip>true</spotless.check.skip>
                <checkstyle.skip>true</checkstyle.skip>
                <excludedGroups>slow</excludedGroups>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-surefire-plugin</artifactId>
                        <configuration>
                            <excludes>
                                <exclude>**/*SystemTest.java</exclude>
                                <exclude>**/*$*</exclude>
                            </excludes>
                        </configuration>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!-- Long runs. The modules say which of their tests grow, and by how much. -->
        <profile>
            <id>soak</id>
            <properties>
                <epona.test.jit>-XX:TieredStopAtLevel=4</epona.test.jit>
                <epona.test.timeout>24h</epona.test.timeout>
                <epona.test.forkTimeout>48h</epona.test.forkTimeout>
                <surefire.timeout>180000</surefire.timeout>
            </properties>
        </profile>
        <!-- What a repository asks for besides: sources and Javadoc of all that is deployed. See CONTRIBUTING.md. -->
        <profile>
            <id>release</id>
            <build>
                <plugins>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-enforcer-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>require-url</id>
                                <goals>
                                    <goal>enforce</goal>
                                </goals>
                                <phase>install</phase>
                                <configuration>
                                    <rules>
                                        <requireProperty>
                                            <property>epona.url</property>
                                            <message>Say where the project is: -Depona.url=https://HOST/PATH</message>
                                            <regex>https://.+</regex>
                                            <regexMessage>Say where the project is: -Depona.url=https://HOST/PATH</regexMessage>
                                        </requireProperty>
                                    </rules>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <!-- POMs that are whole by themselves, with the address of this release. -->
                    <plugin>
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>flatten-maven-plugin</artifactId>
                        <version>1.7.3</version>
                        <configuration>
                            <flattenMode>ossrh</flattenMode>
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
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-source-plugin</artifactId>
                        <version>3.3.1</version>
                        <configuration>
                            <skipSource>${maven.deploy.skip}</skipSource>
                        </configuration>
                        <executions>
                            <execution>
                                <id>attach-sources</id>
                                <goals>
                                    <goal>jar-no-fork</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>org.apache.maven.plugins</groupId>
                        <artifactId>maven-javadoc-plugin</artifactId>
                        <version>3.11.2</version>
                        <configuration>
                            <skip>${maven.deploy.skip}</skip>
                            <!-- Modules that are not deployed have none. -->
                            <detectOfflineLinks>false</detectOfflineLinks>
                            <doclint>all,-missing</doclint>
                            <failOnWarnings>true</failOnWarnings>
                            <notimestamp>true</notimestamp>
                            <quiet>true</quiet>
                            <!-- The generated codecs. -->
                            <excludePackageNames>io.epona.protocol.wire,io.epona.broker.effects,io.epona.journal.format</excludePackageNames>
                        </configuration>
                        <executions>
                            <execution>
                                <id>attach-javadoc</id>
                                <goals>
                                    <goal>jar</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
