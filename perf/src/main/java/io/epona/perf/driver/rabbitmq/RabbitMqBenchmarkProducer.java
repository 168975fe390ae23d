package io.epona.perf.driver.rabbitmq;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MessageProperties;
import io.epona.perf.driver.BenchmarkDriverProducer;
import io.epona.perf.driver.MeasurementContext;
import io.epona.perf.workload.MessagePlan;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Publishes persistent messages through the default exchange, with publisher confirms. */
final class RabbitMqBenchmarkProducer implements BenchmarkDriverProducer {
    private static final int CONFIRM_LIMIT_MS = 60_000;

    private final Channel channel;
    private final MessagePlan plan;
    private final List<String> queues;
    /** By publish sequence number. Confirms for different queues arrive in any order. */
    private final ConcurrentNavigableMap<Long, SendCompletion> unconfirmed = new ConcurrentSkipListMap<>();

    /** Takes ownership of the channel's connection. */
    RabbitMqBenchmarkProducer(Channel channel, MeasurementContext context) throws IOException {
        this.channel = channel;
        plan = new MessagePlan(context.workload());
        queues = context.destinationNames();
        channel.confirmSelect();
        channel.addConfirmListener(
                (tag, isMultiple) -> complete(tag, isMultiple, SendCompletion::onConfirmed),
                (tag, isMultiple) -> complete(
                        tag,
                        isMultiple,
                        send -> send.onFailed(new IOException("broker rejected the message: tag=" + tag))));
    }

    private void complete(long tag, boolean isMultiple, Consumer<SendCompletion> outcome) {
        Map<Long, SendCompletion> done = unconfirmed.subMap(isMultiple ? 0 : tag, true, tag, true);
        done.values().forEach(outcome);
        done.clear();
    }

    @Override
    public void send(long sequence, byte[] body, int length)
            throws IOException, InterruptedException, TimeoutException {
        publish(sequence, body, length);
        channel.waitForConfirmsOrDie(CONFIRM_LIMIT_MS);
    }

    @Override
    public void send(long sequence, byte[] body, int length, SendCompletion completion) throws IOException {
        unconfirmed.put(channel.getNextPublishSeqNo(), completion);
        publish(sequence, body, length);
    }

    /** The client writes the body to its socket before it returns. */
    private void publish(long sequence, byte[] body, int length) throws IOException {
        channel.basicPublish(
                "",
                queues.get(plan.destinationIndex(sequence)),
                MessageProperties.MINIMAL_PERSISTENT_BASIC,
                length == body.length ? body : Arrays.copyOf(body, length));
    }

    @Override
    public void close() throws IOException {
        channel.getConnection().close(CONFIRM_LIMIT_MS);
    }
}
