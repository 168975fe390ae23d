package io.epona.protocol.text;

/**
 * The result of {@code EponaTopic.beginning()}, kept for programs that call it.
 *
 * @deprecated use {@link StartPosition}, which has the same components
 */
@Deprecated
public record Beginning(long position, String messageId) {
    public static final long NOW = StartPosition.NOW;
    public static final long OLDEST = StartPosition.OLDEST;
    public static final Beginning AT_END = new Beginning(NOW, null);

    /** See {@link StartPosition#parse}. */
    public static Beginning parse(String text) {
        StartPosition start = StartPosition.parse(text);
        return new Beginning(start.position(), start.messageId());
    }
}
