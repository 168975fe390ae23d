package io.epona.server.config;

import io.epona.protocol.text.TextLineReader;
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
     * @param onWarning is told of each line that loses a backslash, but not of its text, which may be a password
     * @throws IllegalArgumentException if an escape is malformed
     */
    public static Properties read(Path file, Consumer<String> onWarning) throws IOException {
        List<String> lines = TextLineReader.all(file);
        Properties properties = new Properties();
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
