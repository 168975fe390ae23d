package io.epona.ra.outbound;

import javax.naming.InitialContext;
import javax.naming.NamingException;

/** Names a pooled connection after the application whose code the calling thread is running. */
public final class PooledConnectionName {
    /** The Jakarta EE platform binds this name in every application. */
    private static final String APPLICATION = "java:app/AppName";
    /** Used when the server itself connects, to prefill its pool or to recover. */
    private static final String SERVER = "Jakarta EE server";

    private PooledConnectionName() {}

    public static String name() {
        try {
            return InitialContext.doLookup(APPLICATION) instanceof String application ? application : SERVER;
        } catch (NamingException e) {
            return SERVER;
        }
    }
}
