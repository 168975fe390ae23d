package io.epona.tools.inspect;

/**
 * The location of a message's record, and the message's destination.
 *
 * @param destination null if the message has none
 * @param recordLength the size of the record
 */
record MessageRecordLocation(String destination, boolean isToQueue, long position, int recordLength) {
    static MessageRecordLocation of(JournalEffectDescription effect, long position, int recordLength) {
        return new MessageRecordLocation(
                effect.messageHeader("destination"),
                "QUEUE".equals(effect.messageHeader("destinationKind")),
                position,
                recordLength);
    }
}
