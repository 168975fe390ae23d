<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Enforces size limits and banned constructs; formatting is left to Spotless. There is no list of exempted files. -->
<module name="Checker">
    <property name="severity" value="error" />
    <property name="fileExtensions" value="java" />
    <module name="FileLength">
        <property name="max" value="600" />
    </module>
    <module name="FileTabCharacter" />
    <module name="JavadocPackage" />
    <!-- A test shares its package, and so the package's documentation, with the code it tests. -->
    <module name="SuppressionSingleFilter">
        <property name="checks" value="JavadocPackage" />
        <property name="files" value="[\\/]src[\\/](test|fixtures|build)[\\/]" />
    </module>
    <!-- Time is injected so that tests can control it. Only clock classes read the wall clock. -->
    <module name="SuppressionSingleFilter">
        <property name="id" value="wallClock" />
        <property name="files" value="Clock\.java$" />
    </module>
    <!-- Every random test takes its seed from Seeds. The product draws its own. -->
    <module name="SuppressionSingleFilter">
        <property name="id" value="seed" />
        <property name="files" value="[\\/]src[\\/]main[\\/]java[\\/](?!io[\\/]epona[\\/]testing[\\/])|[\\/]Seeds\.java$" />
    </module>
    <!-- Only commands may use standard output, and tests, for their seeds or to report to a parent process. -->
    <module name="SuppressionSingleFilter">
        <property name="id" value="standardStreams" />
        <property name="files" value="[\\/]io[\\/]epona[\\/]server[\\/](cli|journal|message|user)[\\/]|[\\/]src[\\/]test[\\/]|[\\/]io[\\/]epona[\\/]testing[\\/]" />
    </module>
    <!-- An example is documented by its README, and prints its result. -->
    <module name="SuppressionSingleFilter">
        <property name="checks" value="JavadocPackage" />
        <property name="files" value="[\\/]java[\\/]org[\\/]example[\\/]" />
    </module>
    <module name="SuppressionSingleFilter">
        <property name="id" value="standardStreams" />
        <property name="files" value="[\\/]java[\\/]org[\\/]example[\\/]" />
    </module>
    <!-- Tests plant the system's errors, and read Epona's own messages. -->
    <module name="SuppressionSingleFilter">
        <property name="id" value="errorText" />
        <property name="files" value="[\\/]src[\\/](test|fixtures)[\\/]" />
    </module>
    <module name="RegexpSingleline">
        <property name="format" value="\b(TODO|FIXME|XXX)\b" />
        <property name="message" value="finish it or file an issue" />
    </module>
    <module name="RegexpSingleline">
        <property name="format" value="^(?=.{121}) *(/\*|\*|//)" />
        <property name="message" value="wrap comments at 120 columns" />
    </module>
    <module name="TreeWalker">
        <module name="MethodLength">
            <property name="max" value="60" />
            <property name="countEmpty" value="false" />
        </module>
        <!-- Constructors have no limit. A record that bundles their collaborators would only hide how many there are. -->
        <module name="ParameterNumber">
            <property name="max" value="7" />
            <property name="tokens" value="METHOD_DEF" />
            <property name="ignoreOverriddenMethods" value="true" />
        </module>
        <!-- Hashtable is allowed, because the JNDI interfaces use it. -->
        <module name="IllegalImport">
            <property name="illegalClasses" value="java.util.Vector" />
            <!-- Import Netty and the collections from io.epona.shaded. -->
            <property name="illegalPkgs" value="sun, io.netty, org.agrona.collections" />
        </module>
        <module name="AvoidStarImport" />
        <module name="UnusedImports" />
        <module name="EmptyCatchBlock">
            <property name="exceptionVariableName" value="^$" />
            <property name="commentFormat" value="[A-Z].{15,}" />
        </module>
        <module name="IllegalCatch">
            <property name="illegalClassNames" value="java.lang.Error, Error" />
        </module>
        <module name="MissingSwitchDefault" />
        <module name="OneTopLevelClass" />
        <module name="MutableException" />
        <module name="NeedBraces" />
        <module name="EqualsHashCode" />
        <module name="StringLiteralEquality" />
        <module name="MissingJavadocType">
            <property name="scope" value="public" />
        </module>
        <module name="RegexpSinglelineJava">
            <property name="format" value="Thread\.sleep" />
            <property name="message" value="wait for a condition with a deadline instead of sleeping" />
            <property name="ignoreComments" value="true" />
        </module>
        <module name="RegexpSinglelineJava">
            <property name="format" value="\.printStackTrace\(" />
            <property name="message" value="log it or throw it" />
            <property name="ignoreComments" value="true" />
        </module>
        <module name="RegexpSinglelineJava">
            <property name="id" value="wallClock" />
            <property name="format" value="System\.currentTimeMillis|\b(Instant|(Local|Zoned|Offset)DateTime|LocalDate|LocalTime)\.now\(|new Date\(\)" />
            <property name="message" value="only a class named ...Clock reads the wall clock" />
            <property name="ignoreComments" value="true" />
        </module>
        <module name="RegexpSinglelineJava">
            <property name="id" value="standardStreams" />
            <property name="format" value="System\s*\.\s*(out|err)\b" />
            <property name="message" value="log it; only commands write to the standard streams" />
            <property name="ignoreComments" value="true" />
        </module>
        <module name="RegexpSinglelineJava">
            <property name="id" value="seed" />
            <property name="format" value="\bnew [\w.]*Random\(\)|\bRandom::new|ThreadLocalRandom|Math\.random|RandomGenerator\.(getDefault|of)|shuffle\(\w+\)|(Random\(|[sS]eed\(|(?i:seed) = )[^;]*nanoTime|(getLong|getInteger|getProperty)\(&quot;[\w.]*\.seed&quot;" />
            <property name="message" value="take the seed from Seeds, which prints it and can replay it" />
            <property name="ignoreComments" value="true" />
        </module>
        <module name="RegexpSinglelineJava">
            <property name="id" value="errorText" />
            <property name="format" value="\.get(Localized)?(Message|Reason)\(\)\)*\.(toLowerCase|(contains|startsWith|endsWith|matches|equals\w*|indexOf)\(&quot;)" />
            <property name="message" value="the system translates its error texts; decide by the exception's type, or by a probe" />
            <property name="ignoreComments" value="true" />
        </module>
        <module name="IllegalType">
            <property name="illegalClassNames" value="java.util.LinkedList" />
        </module>
        <module name="AbbreviationAsWordInName">
            <property name="allowedAbbreviationLength" value="3" />
        </module>
        <module name="TypeName">
            <property name="format" value="^(?!.*(Impl|Manager|Helper|Utils?)$)(?!Abstract)[A-Z][a-zA-Z0-9]*$" />
        </module>
    </module>
</module>
