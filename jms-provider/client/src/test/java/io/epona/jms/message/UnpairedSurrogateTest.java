package io.epona.jms.message;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import jakarta.jms.JMSException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Text that was truncated in the middle of a surrogate pair is still accepted as text. */
class UnpairedSurrogateTest {
    private static final String HIGH = "a\uD83D";
    private static final String SWAPPED = "\uDC0E\uD83D b";
    private static final String LONG = "\uD83D\uDC0E?\u00e4 \uFFFD \uDC0E";

    @ParameterizedTest
    @ValueSource(strings = {HIGH, SWAPPED, LONG})
    void shouldSurviveInTextBodies(String text) throws JMSException {
        EponaTextMessage message = new EponaTextMessage();
        message.setText(text.repeat(100));

        assertEquals(text.repeat(100), MessageRoundTrip.received(message).getText());
    }

    @ParameterizedTest
    @ValueSource(strings = {HIGH, SWAPPED, LONG})
    void shouldSurviveInHeadersAndProperties(String text) throws JMSException {
        EponaTextMessage message = new EponaTextMessage();
        message.setJMSCorrelationID(text);
        message.setJMSType(text);
        message.setStringProperty("p", text);
        EponaTextMessage received = MessageRoundTrip.received(message);

        assertEquals(text, received.getJMSCorrelationID());
        assertEquals(text, received.getJMSType());
        assertEquals(text, received.getStringProperty("p"));
        assertArrayEquals(message.getJMSCorrelationIDAsBytes(), received.getJMSCorrelationIDAsBytes());
    }

    @ParameterizedTest
    @ValueSource(strings = {HIGH, SWAPPED, LONG})
    void shouldSurviveInMapsAndStreams(String text) throws JMSException {
        EponaMapMessage map = new EponaMapMessage();
        map.setString(text, text);
        EponaStreamMessage stream = new EponaStreamMessage();
        stream.writeString(text);

        assertEquals(text, MessageRoundTrip.received(map).getString(text));
        assertEquals(text, MessageRoundTrip.received(stream).readString());
    }
}
