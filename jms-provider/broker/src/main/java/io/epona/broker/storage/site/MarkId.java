package io.epona.broker.storage.site;

/**
 * Identifies a mark, and with it all of the log before it.
 *
 * @param sequence counts the deployment's marks from 1
 * @param incarnation random for each incarnation of a primary, so that histories which have diverged differ in it
 */
public record MarkId(long sequence, long incarnation) {
    /** Before all marks. */
    public static final MarkId NONE = new MarkId(0, 0);
}
