package io.epona.broker.inspect;

/**
 * The location of a message's record, and the message's destination.
 *
 * @param destination null if the message has none
 * @param recordLength the size of the record
 */
record SentMessage(String destination, boolean isToQueue, long position, int recordLength) {
    static SentMessage of(EffectDescription effect, long position, int recordLength) {
        return new SentMessage(
                effect.messageHeader("destination"),
                "QUEUE".equals(effect.messageHeader("destinationKind")),
                position,
                recordLength);
    }
}
