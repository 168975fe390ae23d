package io.epona.broker.message.selector;

import io.epona.protocol.message.ValueReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/** Decodes a fixed set of named properties from a message, and skips the others. */
final class NamedPropertyDecoder {
    private final ValueReader reader = new ValueReader();
    private final byte[][] names;
    private final SelectorValue[] values;
    private final boolean[] isFound;

    NamedPropertyDecoder(Iterable<String> propertyNames) {
        List<byte[]> encoded = new ArrayList<>();
        propertyNames.forEach(name -> encoded.add(name.getBytes(StandardCharsets.UTF_8)));
        names = encoded.toArray(new byte[0][]);
        values = new SelectorValue[names.length];
        isFound = new boolean[names.length];
        for (int i = 0; i < names.length; i++) {
            values[i] = new SelectorValue();
        }
    }

    /** The value that the last {@link #read} found for a name; a null value if it was absent. */
    SelectorValue value(int number) {
        return values[number];
    }

    /**
     * Reads encoded properties until all names are found.
     *
     * @throws IndexOutOfBoundsException if the properties are malformed
     */
    void read(DirectBuffer buffer, int offset, int length) {
        for (int i = 0; i < names.length; i++) {
            values[i].setNull();
            isFound[i] = false;
        }
        if (names.length == 0) {
            return;
        }
        reader.wrap(buffer, offset, length);
        int missing = names.length;
        while (missing > 0 && reader.next()) {
            int number = numberOfCurrent();
            if (number >= 0 && !isFound[number]) {
                isFound[number] = true;
                missing--;
                decode(reader, values[number]);
            }
        }
    }

    private int numberOfCurrent() {
        for (int i = 0; i < names.length; i++) {
            if (reader.hasName(names[i])) {
                return i;
            }
        }
        return -1;
    }

    /** Sets a value to a reader's current one. */
    static void decode(ValueReader reader, SelectorValue value) {
        long bits = reader.bits();
        switch (reader.kind()) {
            case TEXT -> value.setText(reader.buffer(), reader.contentOffset(), reader.contentLength());
            case BOOLEAN -> value.setBoolean(bits != 0);
            case BYTE, SHORT, INT -> value.setInteger(SelectorValueType.INT, bits);
            case LONG -> value.setInteger(SelectorValueType.LONG, bits);
            case FLOAT -> value.setFloatingPoint(SelectorValueType.FLOAT, Float.intBitsToFloat((int) bits));
            case DOUBLE -> value.setFloatingPoint(SelectorValueType.DOUBLE, Double.longBitsToDouble(bits));
            // No other kind is valid for a property.
            default -> value.setNull();
        }
    }
}
