package io.epona.testing.driver;

/** How a broker stops before it is restarted. */
public enum ModelTestRestartKind {
    GRACEFUL,
    KILL,
    POWER_LOSS
}
