package io.epona.server.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.server.shell.MessageProgressMeter;
import jakarta.jms.CompletionListener;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import java.io.PrintWriter;
import java.io.Writer;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class AsyncLineSenderTest {
    private static <T> T fake(Class<T> type, InvocationHandler calls) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }

    @Test
    void shouldKeepOnlyAFewLongLinesUnconfirmed() throws Exception {
        BlockingQueue<CompletionListener> unconfirmed = new LinkedBlockingQueue<>();
        MessageProducer producer =
                fake(MessageProducer.class, (_, _, arguments) -> unconfirmed.add((CompletionListener) arguments[1]));
        String body = "x".repeat(1 << 20);
        Message message = fake(Message.class, (_, _, _) -> body);
        MessageProgressMeter progress = new MessageProgressMeter(new PrintWriter(Writer.nullWriter()), "sent");
        LineSender sender = new AsyncLineSender(producer, new SendConfirmationTracker(progress), 4_096);
        for (int line = 1; line <= 4; line++) {
            sender.send(message, line);
        }
        FutureTask<Void> fifth = new FutureTask<>(() -> {
            sender.send(message, 5);
            return null;
        });
        Thread thread = Thread.ofPlatform().start(fifth);

        assertThrows(TimeoutException.class, () -> fifth.get(200, TimeUnit.MILLISECONDS));
        unconfirmed.take().onCompletion(message);

        assertTrue(thread.join(Duration.ofSeconds(30)));
        assertEquals(4, unconfirmed.size());
    }
}
