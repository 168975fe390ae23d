package io.epona.perf.driver.rocketmq;

import io.epona.perf.driver.BenchmarkDriverProducer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;

/**
 * Sends to each topic's message queues in turn. Asynchronous sends are batched as Kafka's client does it: up to five
 * requests are in flight, and each takes the messages that are waiting. The client's own {@code setAutoBatch} delays
 * every batch, and sends from two threads, so it does not keep their order.
 */
final class RocketMqBenchmarkProducer implements BenchmarkDriverProducer {
    private static final int REQUESTS_IN_FLIGHT = 5;
    private static final int BATCH_BYTES = 262_144;

    private final DefaultMQProducer producer;
    private final List<List<MessageQueue>> queues;
    /** Bounded by the workload's window. */
    private final BlockingQueue<PendingSend> waiting = new LinkedBlockingQueue<>();

    private final Semaphore requests = new Semaphore(REQUESTS_IN_FLIGHT);
    private final Thread batcher = new Thread(this::sendBatches, "perf-batcher");
    /** The client's default pool of threads would reorder the requests. */
    private final ExecutorService requestThread = Executors.newSingleThreadExecutor();

    private record PendingSend(Message message, MessageQueue queue, SendCompletion completion) {}

    /** @param queues the message queues of each destination */
    RocketMqBenchmarkProducer(DefaultMQProducer producer, List<List<MessageQueue>> queues) {
        this.producer = producer;
        this.queues = queues;
        producer.setAsyncSenderExecutor(requestThread);
        batcher.setDaemon(true);
        batcher.start();
    }

    private MessageQueue queue(long sequence) {
        List<MessageQueue> ofTopic = queues.get((int) (sequence % queues.size()));
        return ofTopic.get((int) (sequence / queues.size() % ofTopic.size()));
    }

    @Override
    public void send(long sequence, byte[] body, int length) throws Exception {
        MessageQueue queue = queue(sequence);
        SendResult result = producer.send(new Message(queue.getTopic(), Arrays.copyOf(body, length)), queue);
        if (result.getSendStatus() != SendStatus.SEND_OK) {
            throw notDurable(result);
        }
    }

    /** A flush that timed out is reported as a status, not as an exception. */
    private static IOException notDurable(SendResult result) {
        return new IOException("send was not made durable: status=" + result.getSendStatus());
    }

    @Override
    public void send(long sequence, byte[] body, int length, SendCompletion completion) {
        MessageQueue queue = queue(sequence);
        waiting.add(new PendingSend(new Message(queue.getTopic(), Arrays.copyOf(body, length)), queue, completion));
    }

    private void sendBatches() {
        try {
            while (true) {
                requests.acquire();
                sendBatch(takeBatch());
            }
        } catch (InterruptedException _) {
            // The producer is being closed.
        }
    }

    private List<PendingSend> takeBatch() throws InterruptedException {
        PendingSend first = waiting.take();
        List<PendingSend> batch = new ArrayList<>(List.of(first));
        long bytes = first.message.getBody().length;
        for (PendingSend next = waiting.peek(); next != null && next.queue == first.queue; next = waiting.peek()) {
            bytes += next.message.getBody().length;
            if (bytes > BATCH_BYTES) {
                break;
            }
            batch.add(waiting.remove());
        }
        return batch;
    }

    private void sendBatch(List<PendingSend> batch) {
        SendCallback callback = new SendCallback() {
            @Override
            public void onSuccess(SendResult result) {
                if (result.getSendStatus() != SendStatus.SEND_OK) {
                    onException(notDurable(result));
                    return;
                }
                requests.release();
                batch.forEach(send -> send.completion.onConfirmed());
            }

            @Override
            public void onException(Throwable cause) {
                requests.release();
                batch.forEach(send -> send.completion.onFailed(new ExecutionException(cause)));
            }
        };
        try {
            producer.send(batch.stream().map(PendingSend::message).toList(), batch.getFirst().queue, callback);
        } catch (Exception e) {
            callback.onException(e);
        }
    }

    @Override
    public void close() {
        batcher.interrupt();
        producer.shutdown();
        requestThread.shutdownNow();
    }
}
