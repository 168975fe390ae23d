package io.epona.server.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.shell.CommandFailedException;
import io.epona.server.shell.MessageProgressMeter;
import io.epona.server.shell.StandardStreams;
import jakarta.jms.JMSException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.TextMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ReceiveAndPrintLoopTest {
    private static final long TIMEOUT_MS = 10;

    private final Queue<String> bodies = new ArrayDeque<>();
    /** The output written at the time of each acknowledgement. */
    private final List<String> acknowledged = new ArrayList<>();

    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private final MessageProgressMeter progress =
            new MessageProgressMeter(new PrintWriter(new StringWriter()), "received");

    @Test
    void shouldAcknowledgeWhatItHasWritten() throws JMSException, CommandFailedException {
        bodies.addAll(List.of("a", "b"));

        loop(written, false, progress, Long.MAX_VALUE, TIMEOUT_MS).run(consumer());

        assertEquals(List.of("a\nb\n"), acknowledged);
        assertEquals(2, progress.count());
    }

    @Test
    void shouldAcknowledgeInBatchesWhileMoreIsAvailable() throws JMSException, CommandFailedException {
        for (int i = 0; i < 1_001; i++) {
            bodies.add("x");
        }

        loop(written, false, progress, Long.MAX_VALUE, TIMEOUT_MS).run(consumer());

        assertEquals(List.of("x\n".repeat(1_000), "x\n".repeat(1_001)), acknowledged);
    }

    @Test
    void shouldEscapeControlCharactersOnlyForATerminal() throws JMSException, CommandFailedException {
        bodies.addAll(List.of("a\u001b[2J\r\n\tb\r", "a\u001b[2J\r\n\tb\r"));

        loop(written, true, progress, 1, TIMEOUT_MS).run(consumer());
        written.reset();
        MessageProgressMeter second = new MessageProgressMeter(new PrintWriter(new StringWriter()), "received");
        loop(written, false, second, 1, TIMEOUT_MS).run(consumer());

        assertEquals(List.of("a\\u001b[2J\n\tb\\r\n", "a\u001b[2J\r\n\tb\r\n"), acknowledged);
    }

    @Test
    void shouldReceiveNoMoreThanRequested() throws JMSException, CommandFailedException {
        bodies.addAll(List.of("a", "b", "c"));

        loop(written, false, progress, 2, TIMEOUT_MS).run(consumer());

        assertEquals(List.of("a\nb\n"), acknowledged);
        assertEquals(1, bodies.size());
    }

    @Test
    void shouldNotAcknowledgeWhatCouldNotBeWritten() {
        bodies.addAll(List.of("a", "b"));
        OutputStream closed = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("Broken pipe");
            }
        };
        ReceiveAndPrintLoop reception = loop(closed, false, progress, Long.MAX_VALUE, TIMEOUT_MS);

        CommandFailedException e = assertThrows(CommandFailedException.class, () -> reception.run(consumer()));

        assertTrue(e.getMessage().contains("received=0 cause=Broken pipe"), e.getMessage());
        assertEquals(List.of(), acknowledged);
    }

    @Test
    void shouldEndWhenItIsStopped() throws JMSException, CommandFailedException, InterruptedException {
        ReceiveAndPrintLoop reception = loop(written, false, progress, Long.MAX_VALUE, Long.MAX_VALUE);
        Thread stopper = new Thread(reception::stop);
        stopper.start();

        reception.run(consumer());

        stopper.join();
        assertEquals(0, progress.count());
    }

    private static ReceiveAndPrintLoop loop(
            OutputStream out, boolean isTerminal, MessageProgressMeter meter, long countLimit, long timeoutMs) {
        StandardStreams streams = new StandardStreams(InputStream.nullInputStream(), out, () -> isTerminal);
        return new ReceiveAndPrintLoop(streams, false, meter, countLimit, timeoutMs);
    }

    private MessageConsumer consumer() {
        return (MessageConsumer) fake(MessageConsumer.class, _ -> {
            String body = bodies.poll();
            return body == null ? null : message(body);
        });
    }

    private TextMessage message(String body) {
        return (TextMessage) fake(TextMessage.class, name -> {
            if (name.equals("acknowledge")) {
                acknowledged.add(written.toString(StandardCharsets.UTF_8));
                return null;
            }
            return body;
        });
    }

    private static Object fake(Class<?> type, Function<String, Object> response) {
        return Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, _) -> response.apply(method.getName()));
    }
}
