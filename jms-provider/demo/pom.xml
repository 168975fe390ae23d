<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.epona</groupId>
        <artifactId>epona-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>epona-demo</artifactId>
    <name>Epona demo</name>
    <description>Kills brokers and application servers under load, and checks that no message is lost or duplicated.</description>

    <dependencies>
        <dependency>
            <groupId>io.epona</groupId>
            <artifactId>epona-harness</artifactId>
        </dependency>
        <dependency>
            <groupId>io.epona</groupId>
            <artifactId>epona-client</artifactId>
        </dependency>
        <dependency>
            <groupId>io.epona</groupId>
            <artifactId>epona-cluster</artifactId>
        </dependency>
        <dependency>
            <groupId>org.hdrhistogram</groupId>
            <artifactId>HdrHistogram</artifactId>
        </dependency>
        <dependency>
            <groupId>io.epona</groupId>
            <artifactId>epona-test-support</artifactId>
        </dependency>
    </dependencies>
</project>
