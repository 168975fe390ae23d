package io.epona.broker.storage.effect;

/** A record was written in a later version of the effects schema than this build supports. */
public final class UnsupportedJournalFormatException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private UnsupportedJournalFormatException(int version) {
        super("data was written by a newer release of Epona, upgrade this one: effectsVersion=" + version
                + " supportedVersion=" + EffectsSchemaVersions.SUPPORTED);
    }

    /** Throws unless this build can read records of a version. */
    public static void check(int version) {
        if (version > EffectsSchemaVersions.SUPPORTED) {
            throw new UnsupportedJournalFormatException(version);
        }
    }
}
