package io.epona.perf;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.epona.logging.FileErrors;
import io.epona.testing.Extended;
import org.junit.jupiter.api.Test;

/** The harness sees Epona only through {@code jakarta.jms}, and a native client only in that client's driver. */
@Extended
class PerfArchitectureTest {
    private static final String APPLICATION = "..appserver.application";

    private final JavaClasses perf = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("io.epona.perf");

    @Test
    void shouldDependOnNoProvider() {
        classes()
                .that()
                .resideOutsideOfPackages("..driver.kafka", "..driver.rabbitmq", "..driver.rocketmq", APPLICATION)
                .should()
                .onlyDependOnClassesThat(resideInAPackage("io.epona.perf..")
                        .or(resideInAPackage("io.epona.harness.."))
                        .or(resideInAPackage("io.epona.protocol.text"))
                        .or(JavaClass.Predicates.equivalentTo(FileErrors.class))
                        .or(resideInAPackage("jakarta.jms.."))
                        .or(resideInAPackage("java.."))
                        .or(resideInAPackage("javax.naming.."))
                        .or(resideInAPackage("javax.transaction.xa.."))
                        .or(resideInAPackage("org.HdrHistogram.."))
                        .or(resideInAPackage("picocli.."))
                        .or(resideInAPackage("tools.jackson.."))
                        .or(DescribedPredicate.describe(
                                "primitive", type -> type.getPackageName().isEmpty())))
                .check(perf);
    }

    @Test
    void shouldReferToNativeDriversOnlyByName() {
        classes()
                .that()
                .resideInAnyPackage("..driver.kafka", "..driver.rabbitmq", "..driver.rocketmq")
                .should()
                .onlyHaveDependentClassesThat()
                .resideInAnyPackage("..driver.kafka", "..driver.rabbitmq", "..driver.rocketmq")
                .check(perf);
    }

    @Test
    void shouldKeepTheDeployedApplicationPortableAndApart() {
        classes()
                .that()
                .resideInAPackage(APPLICATION)
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(APPLICATION, "jakarta..", "java..", "javax.sql", "javax.transaction.xa", "")
                .andShould()
                .onlyHaveDependentClassesThat()
                .resideInAPackage(APPLICATION)
                .check(perf);
    }

    @Test
    void shouldHaveNoPackageCycles() {
        slices().matching("io.epona.perf.(**)").should().beFreeOfCycles().check(perf);
    }

    @Test
    void shouldHaveNoMutableStatics() {
        fields().that().areStatic().should().beFinal().check(perf);
    }
}
