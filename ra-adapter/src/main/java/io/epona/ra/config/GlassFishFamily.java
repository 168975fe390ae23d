package io.epona.ra.config;

/** Recognizes GlassFish and its derivative Payara, for the workarounds that only they need. */
public final class GlassFishFamily {
    private GlassFishFamily() {}

    /** Whether an endpoint factory or a connection manager is that of such a server. */
    public static boolean owns(Object serverPart) {
        return serverPart.getClass().getName().startsWith("com.sun.enterprise.connectors.");
    }
}
