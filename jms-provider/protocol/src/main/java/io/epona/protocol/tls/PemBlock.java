package io.epona.protocol.tls;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One block of a PEM file; text between blocks is ignored.
 *
 * @param type the label of its BEGIN line, such as {@code CERTIFICATE}
 */
record PemBlock(String type, byte[] content) {
    private static final Pattern BLOCK = Pattern.compile("(?s)-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----");
    private static final String OLD_ENCRYPTION = "Proc-Type:";

    /**
     * All blocks of a file; none if it is not PEM.
     *
     * @throws IllegalArgumentException if a block cannot be decoded
     */
    static List<PemBlock> all(byte[] file) {
        List<PemBlock> blocks = new ArrayList<>();
        // In UTF-16, as PowerShell saves it, every other byte is zero.
        Matcher matcher = BLOCK.matcher(new String(file, StandardCharsets.ISO_8859_1).replace("\0", ""));
        while (matcher.find()) {
            blocks.add(new PemBlock(matcher.group(1), decode(matcher.group(2))));
        }
        return blocks;
    }

    private static byte[] decode(String text) {
        if (text.contains(OLD_ENCRYPTION)) {
            throw new IllegalArgumentException(
                    "key is encrypted in an old way, convert it: openssl pkcs8 -topk8 -in OLD -out NEW");
        }
        return Base64.getMimeDecoder().decode(text);
    }

    boolean isCertificate() {
        return type.equals("CERTIFICATE") || type.equals("X509 CERTIFICATE");
    }

    boolean isPrivateKey() {
        return type.endsWith("PRIVATE KEY");
    }
}
