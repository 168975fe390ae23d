<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.epona</groupId>
        <artifactId>epona-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>epona-client</artifactId>
    <name>Epona client</name>
    <description>Epona's Jakarta Messaging 3.1 client, with automatic reconnect.</description>

    <properties>
        <!-- Runs in applications and servers that are on Java 17. -->
        <maven.compiler.release>17</maven.compiler.release>
        <epona.api>io/epona/jms/*.java,io/epona/jms/admin/*.java,io/epona/jms/check/*.java,io/epona/jms/destination/*.java,io/epona/jms/jndi/*.java</epona.api>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.epona</groupId>
            <artifactId>epona-protocol</artifactId>
        </dependency>
        <dependency>
            <groupId>jakarta.jms</groupId>
            <artifactId>jakarta.jms-api</artifactId>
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
</project>
