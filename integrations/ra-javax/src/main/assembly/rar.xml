<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 http://maven.apache.org/xsd/assembly-2.2.0.xsd">
    <id>rar</id>
    <formats>
        <format>rar</format>
    </formats>
    <includeBaseDirectory>false</includeBaseDirectory>
    <fileSets>
        <fileSet>
            <directory>${project.build.directory}/generated-sources/javax/rar</directory>
            <outputDirectory>/</outputDirectory>
        </fileSet>
    </fileSets>
    <files>
        <file>
            <source>${project.build.directory}/relocated/${project.build.finalName}.jar</source>
            <fileMode>0644</fileMode>
        </file>
    </files>
    <dependencySets>
        <!-- The jar above has the rest, except for the messaging API, which the server provides. -->
        <dependencySet>
            <scope>runtime</scope>
            <useProjectArtifact>false</useProjectArtifact>
            <useStrictFiltering>true</useStrictFiltering>
            <includes>
                <include>io.epona:epona-shaded</include>
                <include>org.agrona:agrona</include>
            </includes>
        </dependencySet>
    </dependencySets>
</assembly>
