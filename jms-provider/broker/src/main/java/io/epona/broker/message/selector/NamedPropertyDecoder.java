package io.epona.broker.message.selector;

import io.epona.protocol.wire.MessageHeaderDecoder;
import io.epona.protocol.wire.ValueKind;
import io.epona.protocol.wire.ValuesDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;

/** Decodes a fixed set of named properties from a message, and skips the others. */
final class NamedPropertyDecoder {
    private static final int MIN_ENTRY_LENGTH = ValuesDecoder.EntriesDecoder.sbeBlockLength();

    /** The value kinds, indexed by their encoded numbers. */
    private static final ValueKind[] KINDS = ValueKind.values();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ValuesDecoder decoder = new ValuesDecoder();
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
     * Reads encoded properties until all names are found. Client data has not been validated before, so no length in it
     * is trusted.
     *
     * @throws IndexOutOfBoundsException if the properties are malformed
     */
    void read(DirectBuffer buffer, int offset, int length) {
        for (int i = 0; i < names.length; i++) {
            values[i].setNull();
            isFound[i] = false;
        }
        if (names.length == 0 || length == 0) {
            return;
        }
        int end = offset + length;
        require(offset + MessageHeaderDecoder.ENCODED_LENGTH, end);
        header.wrap(buffer, offset);
        int block = offset + MessageHeaderDecoder.ENCODED_LENGTH;
        require(block + header.blockLength() + ValuesDecoder.EntriesDecoder.HEADER_SIZE, end);
        decoder.wrap(buffer, block, header.blockLength(), header.version());
        ValuesDecoder.EntriesDecoder entries = decoder.entries();
        if (header.templateId() != ValuesDecoder.TEMPLATE_ID || entries.actingBlockLength() < MIN_ENTRY_LENGTH) {
            throw new IndexOutOfBoundsException("properties are malformed: template=" + header.templateId());
        }
        int missing = names.length;
        while (missing > 0 && entries.hasNext()) {
            entries.next();
            missing -= read(buffer, entries, end);
        }
    }

    /** Reads one entry. Returns 1 if it is a wanted property that had not been found yet, otherwise 0. */
    private int read(DirectBuffer buffer, ValuesDecoder.EntriesDecoder entry, int end) {
        require(decoder.limit() + ValuesDecoder.EntriesDecoder.nameHeaderLength(), end);
        int nameLength = entry.nameLength();
        int nameStart = decoder.limit() + ValuesDecoder.EntriesDecoder.nameHeaderLength();
        int nameEnd = nameStart + nameLength;
        require(nameEnd + ValuesDecoder.EntriesDecoder.contentHeaderLength(), end);
        decoder.limit(nameEnd);
        int contentLength = entry.contentLength();
        int contentStart = nameEnd + ValuesDecoder.EntriesDecoder.contentHeaderLength();
        if (contentLength < 0 || contentLength > end - contentStart) {
            throw new IndexOutOfBoundsException("property ends after its message: length=" + contentLength);
        }
        decoder.limit(contentStart + contentLength);
        int number = numberOf(buffer, nameStart, nameLength);
        if (number < 0 || isFound[number]) {
            return 0;
        }
        isFound[number] = true;
        if (entry.kindRaw() == ValueKind.TEXT.value()) {
            values[number].setText(buffer, contentStart, contentLength);
        } else {
            set(values[number], kind(entry.kindRaw()), entry.bits());
        }
        return 1;
    }

    private static void require(int needed, int end) {
        if (needed > end) {
            throw new IndexOutOfBoundsException("properties are truncated: missing=" + (needed - end));
        }
    }

    private int numberOf(DirectBuffer buffer, int offset, int length) {
        for (int i = 0; i < names.length; i++) {
            if (names[i].length == length && isSame(names[i], buffer, offset)) {
                return i;
            }
        }
        return -1;
    }

    private static boolean isSame(byte[] name, DirectBuffer buffer, int offset) {
        for (int i = 0; i < name.length; i++) {
            if (name[i] != buffer.getByte(offset + i)) {
                return false;
            }
        }
        return true;
    }

    private static ValueKind kind(int raw) {
        return raw < KINDS.length && KINDS[raw].value() == raw ? KINDS[raw] : ValueKind.NULL_VAL;
    }

    private static void set(SelectorValue value, ValueKind kind, long bits) {
        switch (kind) {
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
