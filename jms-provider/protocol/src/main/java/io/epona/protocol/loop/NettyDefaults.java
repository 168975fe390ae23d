package io.epona.protocol.loop;

/** Configures the relocated Netty. It reads its configuration once, so each class that may use it first calls this. */
public final class NettyDefaults {
    private static final String JFR_PROPERTY = "io.epona.shaded.io.netty.jfr.enabled";

    private NettyDefaults() {}

    /** May be called repeatedly, on any thread. */
    public static void install() {
        // For its Flight Recorder events, Netty adds a listener to a static list of the JDK. The list would keep the
        // class
        // loader of an undeployed application reachable.
        if (System.getProperty(JFR_PROPERTY) == null) {
            System.setProperty(JFR_PROPERTY, "false");
        }
        AsyncNettyLogger.install();
    }
}
