package io.epona.journal;

/** The point at which a journal considers a record durable. */
public enum DurabilityLevel {
    /** Synced to the disk: survives a power loss. */
    FSYNC,

    /** Written to the operating system: survives a crash of the process, but not of the machine. */
    OS
}
