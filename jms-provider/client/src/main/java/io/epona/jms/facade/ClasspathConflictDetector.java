package io.epona.jms.facade;

import io.epona.protocol.ErrorCode;
import java.net.URL;

/**
 * Detects {@code epona-client} and {@code epona-client-javax} on one class path. Their classes have the same names, so
 * the order of the class path would decide which API they implement, and the other API would fail with a linkage error.
 */
public final class ClasspathConflictDetector {
    /** Null if there is no conflict. */
    private static final String DESCRIPTION = describe();

    private ClasspathConflictDetector() {}

    /** @throws IllegalStateException if both clients are on the class path */
    public static void check() {
        if (DESCRIPTION != null) {
            throw new IllegalStateException(DESCRIPTION);
        }
    }

    private static String describe() {
        URL jakarta = marker("jakarta");
        URL javax = marker("javax");
        if (jakarta == null || javax == null) {
            return null;
        }
        return ErrorCode.ILLEGAL_STATE.label()
                + " both epona-client and epona-client-javax are on the class path: keep epona-client-javax if the application"
                + " imports javax.jms, else epona-client, and exclude the other: jakarta=" + jakarta + " javax="
                + javax;
    }

    /** Ignores a parent loader's client, which a web application may override with its own. */
    private static URL marker(String namespace) {
        String name = "META-INF/epona/" + namespace + ".jms";
        ClassLoader loader = ClasspathConflictDetector.class.getClassLoader();
        if (loader == null || loader.getParent() != null && loader.getParent().getResource(name) != null) {
            return null;
        }
        return loader.getResource(name);
    }
}
