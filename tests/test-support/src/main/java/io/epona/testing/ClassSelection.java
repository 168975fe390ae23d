package io.epona.testing;

import java.util.regex.Pattern;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Runs only the classes whose full name matches the regular expression {@code -Depona.classes}, which is how
 * {@code .ci/full} selects a part. Surefire's {@code -Dtest} would not do, since it replaces the includes and excludes
 * of every execution.
 */
public final class ClassSelection implements PostDiscoveryFilter {
    private final Pattern names;

    /** Called by the service loader. */
    public ClassSelection() {
        this(System.getProperty("epona.classes", ".*"));
    }

    ClassSelection(String names) {
        this.names = Pattern.compile(names);
    }

    @Override
    public FilterResult apply(TestDescriptor test) {
        if (test.getSource().orElse(null) instanceof MethodSource method) {
            String topLevelClass = method.getClassName().replaceFirst("\\$.*", "");
            return FilterResult.includedIf(names.matcher(topLevelClass).matches());
        }
        return FilterResult.included("JUnit removes a container that has no tests left");
    }
}
