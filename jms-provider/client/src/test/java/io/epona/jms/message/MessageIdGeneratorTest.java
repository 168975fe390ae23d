package io.epona.jms.message;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class MessageIdGeneratorTest {
    @Test
    void shouldCountInDecimalWithoutChangingEarlierIds() {
        MessageIdGenerator ids = new MessageIdGenerator(0x199L);
        EponaMessage first = new EponaMessage();
        ids.assignTo(first);
        for (int count = 2; count <= 10_001; count++) {
            EponaMessage message = new EponaMessage();
            ids.assignTo(message);
            assertEquals("ID:199-" + count, message.getJMSMessageID());
        }
        assertEquals("ID:199-1", first.getJMSMessageID());
    }
}
