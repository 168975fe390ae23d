<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.epona</groupId>
        <artifactId>epona-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>epona-harness</artifactId>
    <name>Epona harness</name>
    <description>Free ports, child processes and the delivery ledger, for the demo, the benchmarks and the tests.</description>

    <properties>
        <!-- Also runs on Java 17, in .ci/full jdk17. -->
        <maven.compiler.release>17</maven.compiler.release>
    </properties>
</project>
