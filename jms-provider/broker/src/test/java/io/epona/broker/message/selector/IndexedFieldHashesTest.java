package io.epona.broker.message.selector;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.buffer.NioBuffer;
import io.epona.protocol.message.EncodedMessage;
import io.epona.shaded.org.agrona.collections.IntArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Fingerprints match every message that the selector matches. */
class IndexedFieldHashesTest {
    private static final List<Object> VALUES = List.of(
            0,
            -0.0f,
            -0.0d,
            17,
            17L,
            17.0f,
            17.0d,
            0.1f,
            0.1d,
            0.5f,
            0.5d,
            (1 << 24) - 1,
            1 << 24,
            (1 << 24) + 1,
            (float) (1 << 24),
            (double) (1 << 24),
            4_711_000_123L,
            4_711_000_123f,
            4_711_000_123d,
            1L << 53,
            (1L << 53) + 1,
            (double) (1L << 53),
            Long.MAX_VALUE,
            (float) Long.MAX_VALUE,
            (double) Long.MAX_VALUE,
            "17",
            "",
            "longer than eight bytes",
            true,
            false);

    private static IntArrayList fingerprints(SampleMessage message) {
        byte[] bytes = message.bytes();
        NioBuffer buffer = new NioBuffer();
        buffer.wrap(bytes);
        IntArrayList found = new IntArrayList();
        new IndexedFieldHashes(List.of("value")).addTo(found, EncodedMessage.of(buffer, 0, bytes.length));
        return found;
    }

    private static boolean mayHave(IntArrayList found, SelectorEqualityCondition equality) {
        IntArrayList sought = IndexedFieldHashes.of(equality);
        return sought == null || found.intStream().anyMatch(sought::containsInt);
    }

    private static String literal(Object value) {
        if (value instanceof String text) {
            return "'" + text + "'";
        }
        return value + (value instanceof Float ? "f" : value instanceof Long ? "L" : "");
    }

    @Test
    void shouldShareAFingerprintForValuesEqualInASelector() throws Exception {
        int equalCount = 0;
        for (Object wanted : VALUES) {
            MessageSelector selector = MessageSelector.parse("value = " + literal(wanted));
            SelectorEqualityCondition equality =
                    selector.requiredEqualities(_ -> true).getFirst().getFirst();
            for (Object value : VALUES) {
                SampleMessage message = new SampleMessage().with("value", value);
                if (message.matches(selector)) {
                    equalCount++;
                    assertTrue(mayHave(fingerprints(message), equality), () -> value + " = " + literal(wanted));
                }
            }
        }
        assertTrue(equalCount > VALUES.size(), "equal=" + equalCount);
    }

    @Test
    void shouldMostlyDifferWhereValuesDo() {
        IntArrayList found = fingerprints(new SampleMessage().with("value", 17).texts("ID:1", "order-7", "car"));

        assertTrue(mayHave(found, new SelectorEqualityCondition("JMSMessageID", "ID:1")));
        assertTrue(mayHave(found, new SelectorEqualityCondition("JMSCorrelationID", "order-7")));
        assertFalse(mayHave(found, new SelectorEqualityCondition("JMSMessageID", "order-7")));
        assertFalse(mayHave(found, new SelectorEqualityCondition("value", 18L)));
        assertFalse(mayHave(found, new SelectorEqualityCondition("value", "17")));
        assertFalse(mayHave(found, new SelectorEqualityCondition("other", 17L)));
    }

    private static String needs(String selector) throws SelectorSyntaxException {
        return MessageSelector.parse(selector)
                .requiredEqualities(name -> name.length() == 1)
                .toString()
                .replace(SelectorEqualityCondition.class.getSimpleName(), "");
    }

    @Test
    void shouldDeriveTheFingerprintsThatASelectorRequires() throws Exception {
        assertEquals("[[[field=a, value=1]]]", needs("a = 1 AND long = 2"));
        assertEquals("[[[field=a, value=1]], [[field=b, value=x]]]", needs("1 = a AND b = 'x' AND c > 3"));
        assertEquals("[[[field=a, value=1], [field=b, value=true]]]", needs("a = 1 OR b = TRUE"));
        assertEquals("[[[field=a, value=x], [field=a, value=y]]]", needs("a IN ('x', 'y')"));
        assertEquals("[]", needs("a = 1 OR c > 3"));
        assertEquals("[]", needs("a <> 1"));
        assertEquals("[]", needs("NOT a = 1"));
        assertEquals("[]", needs("a NOT IN ('x')"));
        assertEquals("[]", needs("a = b"));
    }
}
