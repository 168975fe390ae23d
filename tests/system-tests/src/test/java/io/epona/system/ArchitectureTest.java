package io.epona.system;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.epona.broker.recovery.BrokerState;
import io.epona.testing.Extended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Holds the dependency rule between the modules, and what must be true of every class in all of them. */
@Extended
class ArchitectureTest {
    private static final String BUFFER = "io.epona.buffer..";
    private static final String LOGGING = "io.epona.logging..";
    private static final String FILES = "io.epona.files..";
    private static final String JOURNAL = "io.epona.journal..";
    private static final String PROTOCOL = "io.epona.protocol..";
    private static final String CLIENT = "io.epona.jms..";
    private static final String BROKER = "io.epona.broker..";
    private static final String TRANSPORT = "io.epona.broker.core.transport..";
    private static final String TOOLS = "io.epona.tools..";
    private static final String GATEWAY = "io.epona.gateway..";
    private static final String AMQP = "io.epona.amqp..";
    private static final String STOMP = "io.epona.stomp..";
    private static final String SHADED = "io.epona.shaded..";
    private static final String NETTY = "io.epona.shaded.io.netty..";

    private static final String[] GENERATED = {
        "io.epona.protocol.wire..", "io.epona.broker.effects..", "io.epona.journal.codec.."
    };

    /** The classes of Agrona that reach into the JDK's internals and so would need a JVM flag. */
    private static final String NEEDS_A_FLAG = "org\\.agrona\\.("
            + "UnsafeApi|Expandable\\w*Buffer|BufferUtil|IoUtil|MarkFile"
            + "|concurrent\\.(UnsafeBuffer|\\w*Queue|ringbuffer\\..*|broadcast\\..*|status\\..*)"
            + ")(\\$.*)?";

    private static final Pattern HIDES_IO_ERRORS =
            Pattern.compile("java\\.(nio\\.file\\.Files\\.(exists|notExists|isDirectory|isRegularFile|isSymbolicLink)"
                    + "|io\\.File\\.(exists|isDirectory|isFile|length|lastModified|list|listFiles))\\(");

    private static final Pattern BOX = Pattern.compile("\\[ (\\w+) ]");

    private static final Path ROOT = Path.of("../..");

    private static JavaClasses epona;

    @BeforeAll
    static void importClasses() {
        epona = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("/io/epona/shaded/"))
                .importPackages("io.epona")
                .that(not(resideInAPackage(SHADED)));
    }

    @Test
    void shouldKeepTheBufferBelowEverything() {
        check(onlyDependOn(BUFFER));
        check(onlyDependOn(LOGGING));
        check(onlyDependOn(FILES));
    }

    @Test
    void shouldKeepTheHarnessIndependentOfTheProduct() {
        check(onlyDependOn("io.epona.harness.."));
    }

    @Test
    void shouldLetTheJournalDependOnlyOnTheBuffer() {
        check(onlyDependOn(JOURNAL, BUFFER, LOGGING));
    }

    @Test
    void shouldLetTheProtocolDependOnlyOnTheBuffer() {
        check(onlyDependOn(PROTOCOL, BUFFER, LOGGING));
    }

    @Test
    void shouldHideJournalAndBrokerFromTheClient() {
        check(onlyDependOn(CLIENT, PROTOCOL, BUFFER, LOGGING));
    }

    @Test
    void shouldLetTheBrokerDependOnlyOnProtocolAndJournal() {
        check(onlyDependOn(BROKER, PROTOCOL, JOURNAL, BUFFER, LOGGING));
    }

    @Test
    void shouldLetTheToolsDependOnlyOnTheBrokerAndBelow() {
        check(onlyDependOn(TOOLS, BROKER, PROTOCOL, JOURNAL, BUFFER, LOGGING));
    }

    @Test
    void shouldLetTheDirectoriesDependOnlyOnBrokerAndProtocol() {
        check(onlyDependOn("io.epona.directory..", BROKER, PROTOCOL, LOGGING));
    }

    @Test
    void shouldLetTheBridgeDependOnlyOnTheClient() {
        check(onlyDependOn("io.epona.bridge..", CLIENT, PROTOCOL, LOGGING));
    }

    @Test
    void shouldHideTheBrokerAndEachOtherFromTheGateways() {
        check(onlyDependOn(GATEWAY, PROTOCOL, BUFFER, LOGGING));
        check(onlyDependOn(AMQP, GATEWAY, PROTOCOL, BUFFER, LOGGING));
        check(onlyDependOn(STOMP, GATEWAY, PROTOCOL, BUFFER, LOGGING));
    }

    @ParameterizedTest
    @CsvSource({
        "Queues, io.epona.broker.message.queue.QueueEntryState",
        "The broker's XA branch, io.epona.broker.transaction.xa.XaBranch$XaBranchState",
        "The client, io.epona.jms.session.LinkState"
    })
    void shouldShowEveryStateInTheManual(String heading, Class<?> states) throws IOException {
        String page = Files.readString(ROOT.resolve("docs/internals/architecture.md"));
        String section = page.split("\n## " + heading + "\n")[1].split("\n#")[0];

        for (Object state : states.getEnumConstants()) {
            assertTrue(section.contains(state.toString()), "missing: state=" + state);
        }
    }

    /** The drawing in the manual is the rule: a package may use only those in the rows below its own. */
    @Test
    void shouldLetTheBrokersSubsystemsDependOnlyDownwards() throws IOException {
        String page = Files.readString(ROOT.resolve("docs/internals/architecture.md"));
        String drawing = page.substring(page.indexOf("## Broker subsystems")).split("```")[1];
        List<String> below = new ArrayList<>(List.of("io.epona.broker.effects"));
        List<String> rows = new ArrayList<>(drawing.lines().toList());
        Collections.reverse(rows);
        for (String row : rows) {
            List<String> subsystems = BOX.matcher(row)
                    .results()
                    .map(box -> "io.epona.broker." + box.group(1) + "..")
                    .toList();
            for (String subsystem : subsystems) {
                classes()
                        .that()
                        .resideInAPackage(subsystem)
                        .should()
                        .onlyDependOnClassesThat(not(resideInAPackage(BROKER))
                                .or(resideInAPackage(subsystem))
                                .or(resideInAnyPackage(below.toArray(String[]::new))))
                        .check(epona);
            }
            below.addAll(subsystems);
        }

        below.add("io.epona.broker");
        check(classes().that().resideInAPackage(BROKER).should().resideInAnyPackage(below.toArray(String[]::new)));
    }

    @Test
    void shouldShowTheWholeBrokerStateOnlyToWiringRecoveryAndTools() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.epona.broker.recovery..", TOOLS)
                .and()
                .haveNameNotMatching(".*\\.(CoreRecovery|(Core|Admin|Delivery|Handover|Report)Components)")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(BrokerState.class)
                .because("a class takes the parts that it needs in its constructor")
                .check(epona);
        fields().that()
                .areDeclaredInClassesThat(resideInAPackage("io.epona.broker.recovery.*"))
                .should()
                .notHaveRawType(BrokerState.class)
                .because("compaction and quarantine run while the broker serves")
                .check(epona);
    }

    @Test
    void shouldKeepTheNetworkOutOfTheBrokersCore() {
        check(noClasses()
                .that(resideInAPackage(BROKER).and(not(resideInAPackage(TRANSPORT))))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(NETTY, "io.aeron..", "java.net.http..", "com.sun.net.httpserver.."));
    }

    /** An appender is application code, for which no event loop and no holder of a lock may wait. */
    @Test
    void shouldLogOnlyAsynchronouslyInsideAnApplication() {
        check(noClasses()
                .that()
                .resideInAnyPackage(CLIENT, BROKER, GATEWAY, AMQP, STOMP, PROTOCOL, JOURNAL, BUFFER)
                .should()
                .dependOnClassesThat()
                .haveNameMatching(
                        "org\\.slf4j\\.Logger(Factory)?|java\\.util\\.logging\\..*|java\\.lang\\.System\\$Logger")
                .because("they must use AsyncLogger"));
    }

    @Test
    void shouldHaveNoPackageCycles() {
        check(slices().matching("io.epona.(**)").should().beFreeOfCycles());
    }

    @Test
    void shouldGuardTheTestsOfEveryModule() throws IOException {
        for (Path module : modulesWith("src/test/java")) {
            String pom = Files.readString(module.resolve("pom.xml"));
            assertTrue(pom.contains("<artifactId>epona-test-support</artifactId>"), "module=" + module);
        }
    }

    /** The projects in {@code examples} are not modules of this build. */
    private static List<Path> modulesWith(String sources) throws IOException {
        try (Stream<Path> directories = Files.walk(ROOT, 2)) {
            return directories
                    .filter(directory -> Files.isDirectory(directory.resolve(sources)))
                    .filter(directory -> !ROOT.resolve("examples").equals(directory.getParent()))
                    .toList();
        }
    }

    @Test
    void shouldKeepTheClustersSubsystemsInTheirLayers() {
        checkCluster("base");
        checkCluster("clock", "base");
        checkCluster("log");
        checkCluster("files", "base", "log");
        checkCluster("net", "base");
        checkCluster("progress", "base", "net");
        checkCluster("peer", "base", "clock", "log", "files", "net", "progress");
        checkCluster("raft", "base", "clock", "log", "files", "net", "progress");
        checkCluster("membership", "base", "log", "files", "net", "progress", "peer", "raft");
        checkCluster("health", "base", "clock", "log", "files", "progress", "peer", "raft", "membership");
        checkCluster("node", "base", "log", "files", "progress", "peer", "raft", "membership", "health");
    }

    /** Among the cluster's packages, the subsystem may use only those named, and never the root. */
    private static void checkCluster(String subsystem, String... lower) {
        String root = "io.epona.cluster.";
        String[] allowed = Stream.concat(Stream.of(subsystem), Stream.of(lower))
                .map(name -> root + name)
                .toArray(String[]::new);
        noClasses()
                .that()
                .resideInAPackage(root + subsystem)
                .should()
                .dependOnClassesThat(resideInAPackage(root + ".").and(not(resideInAnyPackage(allowed))))
                .check(epona);
    }

    @Test
    void shouldNeverTakeAnIoErrorForAnAbsentFile() {
        check(noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.epona.demo..", "io.epona.perf..", "io.epona.harness..", "io.epona.testing..")
                .should()
                .accessTargetWhere(describe(
                        "hides I/O errors",
                        access -> HIDES_IO_ERRORS
                                .matcher(access.getTarget().getFullName())
                                .lookingAt()))
                .because("they must use FileStatus"));
    }

    @Test
    void shouldHaveNoMutableStatics() {
        check(fields().that()
                .areStatic()
                .and()
                .areDeclaredInClassesThat(not(resideInAnyPackage(GENERATED)))
                .should()
                .beFinal());
    }

    @Test
    void shouldRunWithoutJvmFlags() {
        check(noClasses()
                .that()
                .resideOutsideOfPackage("io.epona.cluster..")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(NEEDS_A_FLAG)
                .orShould()
                .dependOnClassesThat()
                .haveFullyQualifiedName("sun.misc.Unsafe"));
    }

    /**
     * Among Epona's packages, the layer may use only itself, the shared libraries and those named. Third-party
     * dependencies are not checked.
     */
    private static ArchRule onlyDependOn(String layer, String... lower) {
        String[] allowed = new String[lower.length + 3];
        allowed[0] = layer;
        allowed[1] = SHADED;
        allowed[2] = FILES;
        System.arraycopy(lower, 0, allowed, 3, lower.length);
        return classes()
                .that()
                .resideInAPackage(layer)
                .should()
                .onlyDependOnClassesThat(not(resideInAPackage("io.epona..")).or(resideInAnyPackage(allowed)));
    }

    private static void check(ArchRule rule) {
        rule.allowEmptyShould(true).check(epona);
    }
}
