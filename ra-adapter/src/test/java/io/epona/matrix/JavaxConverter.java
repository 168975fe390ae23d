package io.epona.matrix;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/** Renames the {@code jakarta} packages in a test's archive, so that the same suite runs in a Java EE 8 server. */
final class JavaxConverter {
    private static final Pattern JAKARTA = Pattern.compile("jakarta(?=[./](?!ee\\b)[a-z])");
    private static final int CLASS_HEADER_SIZE = 8;

    private JavaxConverter() {}

    static byte[] archive(byte[] zip) throws IOException {
        ByteArrayOutputStream converted = new ByteArrayOutputStream();
        try (ZipInputStream input = new ZipInputStream(new ByteArrayInputStream(zip));
                ZipOutputStream output = new ZipOutputStream(converted)) {
            for (ZipEntry entry = input.getNextEntry(); entry != null; entry = input.getNextEntry()) {
                output.putNextEntry(new ZipEntry(rename(entry.getName())));
                output.write(entry(entry.getName(), input.readAllBytes()));
            }
        }
        return converted.toByteArray();
    }

    private static byte[] entry(String name, byte[] content) throws IOException {
        if (name.endsWith(".jar")) {
            return archive(content);
        }
        return name.endsWith(".class") ? classFile(content) : content;
    }

    /** Only the constant pool has names. Its tags are listed in the JVM specification, 4.4. */
    private static byte[] classFile(byte[] content) throws IOException {
        ByteArrayOutputStream converted = new ByteArrayOutputStream();
        DataInputStream input = new DataInputStream(new ByteArrayInputStream(content));
        DataOutputStream output = new DataOutputStream(converted);
        output.write(input.readNBytes(CLASS_HEADER_SIZE));
        int count = input.readUnsignedShort();
        output.writeShort(count);
        for (int index = 1; index < count; index++) {
            int tag = input.readUnsignedByte();
            output.write(tag);
            switch (tag) {
                case 1 -> output.writeUTF(rename(input.readUTF()));
                case 5, 6 -> {
                    output.writeLong(input.readLong());
                    index++;
                }
                case 7, 8, 16, 19, 20 -> output.write(input.readNBytes(2));
                case 15 -> output.write(input.readNBytes(3));
                default -> output.write(input.readNBytes(4));
            }
        }
        input.transferTo(output);
        return converted.toByteArray();
    }

    private static String rename(String text) {
        return JAKARTA.matcher(text).replaceAll("javax");
    }
}
