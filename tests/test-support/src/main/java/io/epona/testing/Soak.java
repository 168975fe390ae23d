package io.epona.testing;

/** Tells a test whether it runs with {@code -Psoak}, which asks for far more rounds or data. */
public final class Soak {
    public static final boolean IS_ON = Boolean.getBoolean("epona.soak");

    private Soak() {}
}
