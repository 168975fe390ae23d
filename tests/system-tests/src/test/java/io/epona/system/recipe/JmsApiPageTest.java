package io.epona.system.recipe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.epona.jms.EponaConnectionFactory;
import io.epona.system.jms.JmsTest;
import io.epona.testing.Extended;
import jakarta.jms.ConnectionFactory;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compiles and runs the examples of the manual's first page, and of "Use the JMS API". */
@Extended
class JmsApiPageTest extends JmsTest {
    private static final Path MANUAL = Path.of("../../docs");
    private static final String FACTORY =
            "ConnectionFactory factory = new EponaConnectionFactory(\"epona://127.0.0.1:7667\");";
    private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?)```\n\n```text\n(.*?)```", Pattern.DOTALL);
    private static final String PROGRAM = """
            import jakarta.jms.*;
            import jakarta.jms.Queue;
            import java.util.*;
            import java.util.concurrent.*;
            import java.util.concurrent.atomic.*;

            public class Example {
                public static void run(ConnectionFactory factory, List<String> output) throws Exception {
                    %s
                }
            }
            """;

    @ParameterizedTest
    @ValueSource(strings = {"README.md", "guide/jms-api.md"})
    void shouldPrintWhatThePageShows(String name, @TempDir Path sources) throws Exception {
        String page = Files.readString(MANUAL.resolve(name)).replace(FACTORY, "");
        List<MatchResult> examples = EXAMPLE.matcher(page).results().toList();
        assertEquals(page.split("```java").length - 1, examples.size(), "each example shows its output");

        for (MatchResult example : examples) {
            assertEquals(example.group(2).lines().toList(), run(example.group(1), sources), example.group(1));
        }
    }

    private List<String> run(String code, Path sources) throws Exception {
        String program = PROGRAM.formatted(code.replace("System.out.println", "output.add"));
        Path source = Files.writeString(sources.resolve("Example.java"), program);
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, "-proc:none", source.toString()));
        List<String> output = new CopyOnWriteArrayList<>();
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {sources.toUri().toURL()}, getClass().getClassLoader())) {
            loader.loadClass("Example")
                    .getMethod("run", ConnectionFactory.class, List.class)
                    .invoke(null, new EponaConnectionFactory(uri()), output);
        }
        return output;
    }
}
