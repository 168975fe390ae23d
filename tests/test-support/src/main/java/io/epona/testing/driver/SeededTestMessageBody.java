package io.epona.testing.driver;

/** A message body, which is generated from a seed when it is needed. */
public record SeededTestMessageBody(int seed, int length) {
    private static final int LETTERS = 26;
    private static final int PERIOD = 61;
    /** Beyond the window of the compressor, and a prime, so that a misplaced block of any usual size is noticed. */
    private static final int LONG_PERIOD = 65_537;
    /**
     * The letter for each value of the generator's upper half: a division per byte would be a hot spot of the
     * simulation.
     */
    private static final byte[] LETTER_TABLE = letterTable();

    private static byte[] letterTable() {
        byte[] table = new byte[1 << Short.SIZE];
        for (int i = 0; i < table.length; i++) {
            table[i] = (byte) ('a' + i % LETTERS);
        }
        return table;
    }

    /** ASCII letters, so that it can be sent as text, too. With an even seed they repeat, and so compress well. */
    public byte[] bytes() {
        byte[] bytes = new byte[length];
        int drawn = seed % 2 == 0 ? Math.min(PERIOD, length) : Math.min(LONG_PERIOD, length);
        int state = seed;
        for (int i = 0; i < drawn; i++) {
            state = state * 1_664_525 + 1_013_904_223;
            bytes[i] = LETTER_TABLE[state >>> Short.SIZE];
        }
        for (int filled = drawn; filled < length; filled *= 2) {
            System.arraycopy(bytes, 0, bytes, filled, Math.min(filled, length - filled));
        }
        return bytes;
    }
}
