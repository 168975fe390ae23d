package io.epona.jms.message;

import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A set of class names and package patterns. Immutable.
 *
 * @param names individual classes
 * @param packages package names with a trailing dot, whose classes match
 * @param trees package names with a trailing dot, or empty, whose classes and subpackages match
 */
record ClassNamePatterns(Set<String> names, Set<String> packages, Set<String> trees) {
    private static final Pattern FORM = Pattern.compile(
            "(?:(?:[\\w$]+\\.)*(?:[\\w$]+|\\*))|(?:[\\w$]+\\.)*\\*\\*", Pattern.UNICODE_CHARACTER_CLASS);

    static ClassNamePatterns of(Set<String> names) {
        return new ClassNamePatterns(names, Set.of(), Set.of());
    }

    /** @throws IllegalArgumentException naming the invalid pattern */
    ClassNamePatterns with(Collection<String> added) {
        Set<String> allNames = new HashSet<>(names);
        Set<String> allPackages = new HashSet<>(packages);
        Set<String> allTrees = new HashSet<>(trees);
        for (String each : added) {
            if (!FORM.matcher(each).matches()) {
                throw new IllegalArgumentException(
                        "invalid class pattern: class=" + each + " forms=com.acme.Order,com.acme.*,com.acme.**");
            } else if (each.endsWith("**")) {
                allTrees.add(each.substring(0, each.length() - 2));
            } else if (each.endsWith("*")) {
                allPackages.add(each.substring(0, each.length() - 1));
            } else {
                allNames.add(each);
            }
        }
        return new ClassNamePatterns(Set.copyOf(allNames), Set.copyOf(allPackages), Set.copyOf(allTrees));
    }

    boolean matches(String className) {
        if (names.contains(className)) {
            return true;
        }
        String packageName = className.substring(0, className.lastIndexOf('.') + 1);
        return packages.contains(packageName) || trees.stream().anyMatch(packageName::startsWith);
    }
}
