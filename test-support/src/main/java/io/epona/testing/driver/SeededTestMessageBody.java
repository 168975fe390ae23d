package io.epona.testing.driver;

/** A message body, which is generated from a seed when it is needed. */
public record SeededTestMessageBody(int seed, int length) {
    private static final int LETTERS = 26;

    /** ASCII letters, so that it can be sent as text, too. */
    public byte[] bytes() {
        byte[] bytes = new byte[length];
        int state = seed;
        for (int i = 0; i < length; i++) {
            state = state * 1_664_525 + 1_013_904_223;
            bytes[i] = (byte) ('a' + (state >>> 16) % LETTERS);
        }
        return bytes;
    }
}
