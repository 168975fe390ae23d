package io.epona.testing.driver;

/** How a broker ends before it is started again. */
public enum Restart {
    GRACEFUL,
    KILL,
    POWER_LOSS
}
