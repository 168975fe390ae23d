package io.epona.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.epona.testing.Extended;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Limits the size of dependency cycles between classes. A class counts together with its nested
 * classes.
 */
@Extended
class PackageCohesionTest {
    private static final int KNOT_LIMIT = 6;

    /** The codecs of messages and records, which are generated. */
    private static final Set<String> GENERATED =
            Set.of("io.epona.protocol.wire", "io.epona.broker.effects", "io.epona.journal.codec");

    /** By package the classes, with those of the same package that each of them uses. */
    private static final Map<String, Map<String, Set<String>>> PACKAGES = new TreeMap<>();

    @BeforeAll
    static void importClasses() {
        for (JavaClass each : new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(location -> !location.contains("/io/epona/shaded/"))
                .importPackages("io.epona")) {
            if (!GENERATED.contains(each.getPackageName())
                    && !each.getSimpleName().equals("package-info")) {
                Set<String> used = PACKAGES.computeIfAbsent(each.getPackageName(), _ -> new TreeMap<>())
                        .computeIfAbsent(outermost(each), _ -> new TreeSet<>());
                for (Dependency dependency : each.getDirectDependenciesFromSelf()) {
                    JavaClass target = dependency.getTargetClass().getBaseComponentType();
                    if (target.getPackageName().equals(each.getPackageName())) {
                        used.add(outermost(target));
                    }
                }
            }
        }
    }

    private static String outermost(JavaClass each) {
        String name = each.getName().substring(each.getName().lastIndexOf('.') + 1);
        int nested = name.indexOf('$');
        return nested < 0 ? name : name.substring(0, nested);
    }

    @Test
    void shouldHaveNoMoreThanAFewClassesThatAllReachEachOther() {
        List<String> knots = new ArrayList<>();
        PACKAGES.forEach((name, classes) -> {
            Set<String> done = new HashSet<>();
            for (String each : classes.keySet()) {
                if (done.add(each)) {
                    Set<String> knot = reachable(each, classes);
                    knot.removeIf(other -> !reachable(other, classes).contains(each));
                    done.addAll(knot);
                    if (knot.size() > KNOT_LIMIT) {
                        knots.add(name + " " + knot);
                    }
                }
            }
        });

        assertEquals(List.of(), knots);
    }

    private static Set<String> reachable(String start, Map<String, Set<String>> classes) {
        Set<String> reached = new TreeSet<>();
        ArrayDeque<String> next = new ArrayDeque<>(List.of(start));
        while (!next.isEmpty()) {
            for (String used : classes.getOrDefault(next.poll(), Set.of())) {
                if (reached.add(used)) {
                    next.add(used);
                }
            }
        }
        return reached;
    }
}
