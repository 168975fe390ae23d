<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.epona</groupId>
        <artifactId>epona-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>epona-shaded</artifactId>
    <name>Netty, LZ4, Commons IO and Agrona collections, relocated for Epona</name>
    <description>Netty, lz4-java, a part of Commons IO and Agrona's collections, relocated to io.epona.shaded so that they cannot conflict with an application's.</description>

    <properties>
        <!-- Runs in applications and servers that are on Java 17. -->
        <maven.compiler.release>17</maven.compiler.release>
        <relocated.jar>${project.build.directory}/relocated-${netty.version}-${agrona.version}-${lz4.version}-${commons-io.version}.jar</relocated.jar>
    </properties>

    <!-- All optional: they are inside this jar, so no dependent may inherit them. -->
    <dependencies>
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-handler</artifactId>
            <version>${netty.version}</version>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-codec-http</artifactId>
            <version>${netty.version}</version>
            <optional>true</optional>
            <exclusions>
                <exclusion>
                    <groupId>io.netty</groupId>
                    <artifactId>netty-codec-compression</artifactId>
                </exclusion>
            </exclusions>
        </dependency>
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-native-epoll</artifactId>
            <version>${netty.version}</version>
            <classifier>linux-x86_64</classifier>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-native-epoll</artifactId>
            <version>${netty.version}</version>
            <classifier>linux-aarch_64</classifier>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>org.agrona</groupId>
            <artifactId>agrona</artifactId>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>at.yawk.lz4</groupId>
            <artifactId>lz4-java</artifactId>
            <version>${lz4.version}</version>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>commons-io</groupId>
            <artifactId>commons-io</artifactId>
            <version>${commons-io.version}</version>
            <optional>true</optional>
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
            <!-- The relocated classes are unpacked into target/classes before the compile phase, so that other modules can
                 use them in a build that packages nothing. -->
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-antrun-plugin</artifactId>
                <!-- With exportAntProperties, 3.2.0 prints a warning for every Maven property. -->
                <version>3.1.0</version>
                <executions>
                    <execution>
                        <id>generate-sbe-codecs</id>
                        <phase>none</phase>
                    </execution>
                    <execution>
                        <id>check-relocated-classes</id>
                        <phase>initialize</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <exportAntProperties>true</exportAntProperties>
                            <target>
                                <condition property="relocated.uptodate" else="false">
                                    <uptodate srcfile="${project.basedir}/pom.xml" targetfile="${relocated.jar}" />
                                </condition>
                                <delete unless:true="${relocated.uptodate}" xmlns:unless="ant:unless">
                                    <fileset dir="${project.build.directory}" includes="relocated-*.jar,classes/**" erroronmissingdir="false" />
                                </delete>
                            </target>
                        </configuration>
                    </execution>
                    <execution>
                        <id>unpack-relocated-classes</id>
                        <phase>process-resources</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target>
                                <unzip src="${relocated.jar}" dest="${project.build.outputDirectory}" overwrite="false">
                                    <!-- Netty derives the name of its native library from the prefix of its package. -->
                                    <firstmatchmapper>
                                        <globmapper from="META-INF/native/libnetty*" to="META-INF/native/libio_epona_shaded_netty*" />
                                        <globmapper from="*" to="*" />
                                    </firstmatchmapper>
                                    <!-- Vulnerability scanners recognize a library by its pom.properties. -->
                                    <patternset includes="**/*.class,**/*.so,META-INF/maven/**/pom.properties" />
                                </unzip>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <groupId>org.apache.maven.plugins</groupId>
                <artifactId>maven-shade-plugin</artifactId>
                <executions>
                    <execution>
                        <id>relocate</id>
                        <phase>generate-resources</phase>
                        <goals>
                            <goal>shade</goal>
                        </goals>
                        <configuration>
                            <skip>${relocated.uptodate}</skip>
                            <outputFile>${relocated.jar}</outputFile>
                            <createDependencyReducedPom>false</createDependencyReducedPom>
                            <artifactSet>
                                <includes>
                                    <include>io.netty:*</include>
                                    <include>org.agrona:*</include>
                                    <include>at.yawk.lz4:*</include>
                                    <include>commons-io:*</include>
                                </includes>
                                <excludes>
                                    <exclude>io.epona:*</exclude>
                                </excludes>
                            </artifactSet>
                            <relocations>
                                <relocation>
                                    <pattern>io.netty</pattern>
                                    <shadedPattern>io.epona.shaded.io.netty</shadedPattern>
                                </relocation>
                                <relocation>
                                    <pattern>org.agrona</pattern>
                                    <shadedPattern>io.epona.shaded.org.agrona</shadedPattern>
                                </relocation>
                                <relocation>
                                    <pattern>net.jpountz</pattern>
                                    <shadedPattern>io.epona.shaded.net.jpountz</shadedPattern>
                                </relocation>
                                <relocation>
                                    <pattern>org.apache.commons.io</pattern>
                                    <shadedPattern>io.epona.shaded.org.apache.commons.io</shadedPattern>
                                </relocation>
                            </relocations>
                            <filters>
                                <filter>
                                    <artifact>io.netty:*</artifact>
                                    <includes>
                                        <include>io/netty/**</include>
                                        <include>META-INF/native/*.so</include>
                                        <include>META-INF/maven/**/pom.properties</include>
                                    </includes>
                                    <excludes>
                                        <!-- The same in the jars of both architectures. -->
                                        <exclude>META-INF/maven/io.netty/netty-transport-native-epoll/**</exclude>
                                        <!-- Integrations with GraalVM and BlockHound. -->
                                        <exclude>io/netty/util/internal/svm/**</exclude>
                                        <exclude>io/netty/util/*Substitutions*</exclude>
                                        <exclude>io/netty/util/internal/Hidden*</exclude>
                                        <!-- Protocols and handlers that Epona does not use. -->
                                        <exclude>io/netty/handler/codec/http/Compression*</exclude>
                                        <exclude>io/netty/handler/codec/http/HttpContentCompressor*</exclude>
                                        <exclude>io/netty/handler/codec/http/HttpContentDecompressor*</exclude>
                                        <exclude>io/netty/handler/codec/http/cors/**</exclude>
                                        <exclude>io/netty/handler/codec/http/multipart/**</exclude>
                                        <exclude>io/netty/handler/codec/http/websocketx/extensions/**</exclude>
                                        <exclude>io/netty/handler/codec/http/websocketx/*00*</exclude>
                                        <exclude>io/netty/handler/codec/http/websocketx/*07*</exclude>
                                        <exclude>io/netty/handler/codec/http/websocketx/*Aggregator*</exclude>
                                        <exclude>io/netty/handler/codec/http/websocketx/*Chunked*</exclude>
                                        <exclude>io/netty/handler/codec/http/websocketx/*Client*</exclude>
                                        <exclude>io/netty/handler/codec/http/websocketx/*Factory*</exclude>
                                        <exclude>io/netty/handler/codec/http/websocketx/*Protocol*</exclude>
                                        <exclude>io/netty/handler/codec/http/websocketx/*Scheme*</exclude>
                                        <exclude>io/netty/handler/codec/http/websocketx/Utf8*</exclude>
                                        <exclude>io/netty/handler/codec/rtsp/**</exclude>
                                        <exclude>io/netty/handler/codec/spdy/**</exclude>
                                        <exclude>io/netty/handler/ipfilter/**</exclude>
                                        <exclude>io/netty/handler/pcap/**</exclude>
                                        <exclude>io/netty/handler/traffic/**</exclude>
                                    </excludes>
                                </filter>
                                <filter>
                                    <artifact>org.agrona:*</artifact>
                                    <includes>
                                        <include>org/agrona/collections/**</include>
                                        <include>org/agrona/BitUtil.class</include>
                                        <include>org/agrona/generation/DoNotSub.class</include>
                                    </includes>
                                </filter>
                                <filter>
                                    <artifact>at.yawk.lz4:*</artifact>
                                    <includes>
                                        <include>net/jpountz/lz4/*.class</include>
                                        <include>net/jpountz/util/*Utils.class</include>
                                        <include>net/jpountz/util/*ByteArrays.class</include>
                                        <include>META-INF/maven/**/pom.properties</include>
                                    </includes>
                                    <!-- Epona uses only the block format, in the implementation without JNI and Unsafe. -->
                                    <excludes>
                                        <exclude>**/*JNI*</exclude>
                                        <exclude>**/*Unsafe*</exclude>
                                        <exclude>**/*Stream*</exclude>
                                    </excludes>
                                </filter>
                                <filter>
                                    <artifact>commons-io:*</artifact>
                                    <!-- BOMInputStream, and the classes that the JVM loads with it. TextLineReaderTest fails if one is missing. -->
                                    <includes>
                                        <include>org/apache/commons/io/ByteOrderMark.class</include>
                                        <include>org/apache/commons/io/CloseableURLConnection.class</include>
                                        <include>org/apache/commons/io/IOUtils.class</include>
                                        <include>org/apache/commons/io/StandardLineSeparator.class</include>
                                        <include>org/apache/commons/io/build/*.class</include>
                                        <include>org/apache/commons/io/file/DeleteOption.class</include>
                                        <include>org/apache/commons/io/file/PathUtils.class</include>
                                        <include>org/apache/commons/io/function/IOIntConsumer.class</include>
                                        <include>org/apache/commons/io/function/IOSupplier.class</include>
                                        <include>org/apache/commons/io/input/BOMInputStream*.class</include>
                                        <include>org/apache/commons/io/input/BoundedInputStream.class</include>
                                        <include>org/apache/commons/io/input/CharSequenceReader.class</include>
                                        <include>org/apache/commons/io/input/ProxyInputStream*.class</include>
                                        <include>org/apache/commons/io/output/AbstractByteArrayOutputStream.class</include>
                                        <include>org/apache/commons/io/output/AppendableWriter.class</include>
                                        <include>org/apache/commons/io/output/ByteArrayOutputStream.class</include>
                                        <include>org/apache/commons/io/output/NullOutputStream.class</include>
                                        <include>org/apache/commons/io/output/NullWriter.class</include>
                                        <include>org/apache/commons/io/output/QueueOutputStream.class</include>
                                        <include>org/apache/commons/io/output/StringBuilderWriter.class</include>
                                        <include>META-INF/maven/**/pom.properties</include>
                                    </includes>
                                </filter>
                            </filters>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
