package io.epona.perf.jmh;

import io.epona.broker.message.selector.MessageSelector;
import io.epona.broker.message.selector.SelectorSyntaxException;
import io.epona.buffer.NioBuffer;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.message.EponaTextMessage;
import io.epona.jms.message.JmsMessageEncoder;
import jakarta.jms.JMSException;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Benchmarks parsing selectors (once per consumer), evaluating them (once per message), and encoding the message.
 * {@code -prof gc} shows that evaluation allocates nothing.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(2)
public class SelectorJmh {
    private static final int CAPACITY = 4096;

    /** Selectors, from the simplest to the most expensive. */
    @Param({
        "part = 3",
        "customer = 'acme' AND amount BETWEEN 10 AND 100",
        "region IN ('eu', 'us', 'apac') AND customer LIKE 'ac_e%' AND NOT (amount * 2 > 500 OR JMSPriority < 4)"
    })
    private String text;

    private final NioBuffer encoded = NioBuffer.growable(CAPACITY);
    private final JmsMessageEncoder encoder = new JmsMessageEncoder();
    private final EponaTextMessage message = new EponaTextMessage();
    private MessageSelector selector;
    private int length;

    /** Parses the selector and encodes a message that matches it or narrowly misses. */
    @Setup
    public void prepare() throws JMSException, SelectorSyntaxException {
        message.setJMSDestination(new EponaQueue("orders"));
        message.setJMSMessageID("ID:1");
        message.setIntProperty("part", 3);
        message.setStringProperty("customer", "acme");
        message.setIntProperty("amount", 42);
        message.setStringProperty("region", "apac");
        message.setText("two horses");
        length = encoder.encode(message, encoded, 0);
        selector = MessageSelector.parse(text);
    }

    /** Parses the selector. */
    @Benchmark
    public MessageSelector parse() throws SelectorSyntaxException {
        return MessageSelector.parse(text);
    }

    /** Evaluates it on a message. */
    @Benchmark
    public boolean evaluate() {
        return selector.matches(encoded, 0, length);
    }

    /** Encodes the message, four properties and a short text. */
    @Benchmark
    public int encode() throws JMSException {
        return encoder.encode(message, encoded, 0);
    }
}
