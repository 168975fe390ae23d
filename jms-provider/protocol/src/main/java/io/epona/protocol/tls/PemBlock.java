package io.epona.protocol.tls;

import io.epona.protocol.text.TextLineReader;
import java.io.IOException;
import java.nio.file.Path;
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
     * All blocks of a file; none if it is a key store, or a text that is not PEM.
     *
     * @throws IllegalArgumentException if a block cannot be decoded
     */
    static List<PemBlock> all(Path file, byte[] content) throws TlsException {
        List<PemBlock> blocks = new ArrayList<>();
        Matcher matcher = BLOCK.matcher(KeyStoreLoader.isStore(content) ? "" : text(file, content));
        while (matcher.find()) {
            blocks.add(new PemBlock(matcher.group(1), decode(matcher.group(2))));
        }
        return blocks;
    }

    private static String text(Path file, byte[] content) throws TlsException {
        try {
            return String.join("\n", TextLineReader.all(file, content));
        } catch (IOException e) {
            throw new TlsException(file, "neither PEM nor a PKCS #12 store: " + e.getMessage(), e);
        }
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
