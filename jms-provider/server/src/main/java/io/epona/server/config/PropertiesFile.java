package io.epona.server.config;

import io.epona.protocol.text.TextLineReader;
import io.epona.protocol.text.ValueText;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;

/** Reads a properties file that other programs read, too, such as a JNDI environment. It must mean the same to all. */
public final class PropertiesFile {
    private PropertiesFile() {}

    /**
     * @param onWarning is told of a lost backslash, a repeated key and a value that seems to end in a comment, but not
     *     of the value, which may be a password
     * @throws IllegalArgumentException if an escape is malformed
     */
    public static Properties read(Path file, Consumer<String> onWarning) throws IOException {
        List<String> lines = TextLineReader.all(file);
        Properties properties = new Properties() {
            private static final long serialVersionUID = 1;

            @Override
            public synchronized Object put(Object key, Object value) {
                Object former = super.put(key, value);
                if (former != null && !former.equals(value)) {
                    onWarning.accept("key is repeated, and only its last value applies: key=" + key + " file=" + file);
                }
                if (!ValueText.commentOf(key + "=" + value).isEmpty()) {
                    onWarning.accept("# is part of the value, because this file has no trailing comments: key=" + key
                            + " file=" + file);
                }
                return former;
            }
        };
        try {
            properties.load(new StringReader(String.join("\n", lines)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(ValueSyntax.MALFORMED_UNICODE + ": file=" + file, e);
        }
        for (int i = 0; i < lines.size(); i++) {
            if (!ConfigFile.isBlankOrComment(lines.get(i)) && ValueSyntax.PLAIN.losesBackslash(lines.get(i))) {
                onWarning.accept(ValueSyntax.LOST_BACKSLASH + ": file=" + file + " line=" + (i + 1));
            }
        }
        return properties;
    }
}
