package io.epona.amqp.message;

/** The format codes of AMQP's type system (part 1, section 1.6). The high four bits tell the width of a value. */
final class FormatCode {
    static final int DESCRIBED = 0x00;
    static final int NULL = 0x40;
    static final int TRUE = 0x41;
    static final int FALSE = 0x42;
    static final int UINT0 = 0x43;
    static final int ULONG0 = 0x44;
    static final int LIST0 = 0x45;
    static final int UBYTE = 0x50;
    static final int BYTE = 0x51;
    static final int SMALL_UINT = 0x52;
    static final int SMALL_ULONG = 0x53;
    static final int SMALL_INT = 0x54;
    static final int SMALL_LONG = 0x55;
    static final int BOOLEAN = 0x56;
    static final int USHORT = 0x60;
    static final int SHORT = 0x61;
    static final int UINT = 0x70;
    static final int INT = 0x71;
    static final int FLOAT = 0x72;
    static final int CHAR = 0x73;
    static final int DECIMAL32 = 0x74;
    static final int ULONG = 0x80;
    static final int LONG = 0x81;
    static final int DOUBLE = 0x82;
    static final int TIMESTAMP = 0x83;
    static final int DECIMAL64 = 0x84;
    static final int DECIMAL128 = 0x94;
    static final int UUID = 0x98;
    static final int BINARY8 = 0xA0;
    static final int STRING8 = 0xA1;
    static final int SYMBOL8 = 0xA3;
    static final int BINARY32 = 0xB0;
    static final int STRING32 = 0xB1;
    static final int SYMBOL32 = 0xB3;
    static final int LIST8 = 0xC0;
    static final int MAP8 = 0xC1;
    static final int LIST32 = 0xD0;
    static final int MAP32 = 0xD1;
    static final int ARRAY8 = 0xE0;
    static final int ARRAY32 = 0xF0;

    /** The difference between the code with a size of four bytes and that with a size of one. */
    static final int WIDE = 0x10;

    private FormatCode() {}

    /** Whether the specification defines a primitive type with this code. */
    static boolean isDefined(int code) {
        return switch (code >> 4) {
            case 0x4 -> code <= LIST0;
            case 0x5 -> code <= BOOLEAN;
            case 0x6 -> code <= SHORT;
            case 0x7 -> code <= DECIMAL32;
            case 0x8 -> code <= DECIMAL64;
            case 0x9 -> code == DECIMAL128 || code == UUID;
            case 0xA, 0xB -> isBinary(code) || isText(code);
            case 0xC, 0xD -> isList(code) || isMap(code);
            default -> isArray(code);
        };
    }

    /** Whether a value starts with its size. */
    static boolean isSized(int code) {
        return code >= BINARY8;
    }

    /** The width of a fixed-width value; for any other, that of its size and of its count. */
    static int width(int code) {
        if (isSized(code)) {
            return (code & WIDE) == 0 ? Byte.BYTES : Integer.BYTES;
        }
        return code < UBYTE ? 0 : 1 << (code - UBYTE >> 4);
    }

    static boolean isBinary(int code) {
        return code == BINARY8 || code == BINARY32;
    }

    /** Whether it is a string or a symbol. */
    static boolean isText(int code) {
        return code == STRING8 || code == STRING32 || code == SYMBOL8 || code == SYMBOL32;
    }

    static boolean isList(int code) {
        return code == LIST0 || code == LIST8 || code == LIST32;
    }

    static boolean isMap(int code) {
        return code == MAP8 || code == MAP32;
    }

    static boolean isArray(int code) {
        return code == ARRAY8 || code == ARRAY32;
    }
}
