package io.epona.perf.driver.rocketmq;

import io.epona.perf.driver.BenchmarkDeliveryListener;
import io.epona.perf.driver.BenchmarkDriver;
import io.epona.perf.driver.BenchmarkDriverConsumer;
import io.epona.perf.driver.BenchmarkDriverProducer;
import io.epona.perf.driver.BenchmarkPollingConsumer;
import io.epona.perf.driver.MeasurementContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.common.topic.TopicValidator;

/**
 * RocketMQ through its remoting client. A queue is a topic with one message queue per consumer. Consumers pull, and
 * commit their offsets periodically.
 */
public final class RocketMqBenchmarkDriver implements BenchmarkDriver {
    private static final int REQUEST_LIMIT_MS = 60_000;
    private static final int READY_LIMIT_MS = 3_000;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int PULL_BATCH = 1_024;
    /** Above the default thresholds the client pauses for 50 ms, which would cap its rate. */
    private static final int PULL_THRESHOLD = 100_000;

    private final String nameServer;

    /** @param url {@code rocketmq://host:port} of the name server */
    public RocketMqBenchmarkDriver(String url) {
        if (url.contains("?")) {
            throw new IllegalArgumentException("the RocketMQ driver takes no options: url=" + url);
        }
        // Otherwise the client writes log files to the user's home directory.
        System.getProperties().putIfAbsent("rmq.logback.configurationFile", "io/epona/perf/rocketmq-logback.xml");
        nameServer = url.replaceFirst("^rocketmq://", "");
    }

    /** Clients with different instance names share no connection. */
    private void configure(ClientConfig client) {
        client.setNamesrvAddr(nameServer);
        client.setInstanceName(UUID.randomUUID().toString());
        client.setMqClientApiTimeout(REQUEST_LIMIT_MS);
    }

    private DefaultMQProducer startProducer() throws MQClientException {
        DefaultMQProducer producer = new DefaultMQProducer("perf");
        configure(producer);
        producer.setSendMsgTimeout(REQUEST_LIMIT_MS);
        // A retry could duplicate or reorder messages, and no other provider compresses by default.
        producer.setRetryTimesWhenSendFailed(0);
        producer.setRetryTimesWhenSendAsyncFailed(0);
        producer.setCompressMsgBodyOverHowmuch(Integer.MAX_VALUE);
        producer.start();
        return producer;
    }

    @Override
    public void checkReady() throws MQClientException {
        DefaultMQProducer admin = startProducer();
        try {
            awaitQueues(admin, TopicValidator.AUTO_CREATE_TOPIC_KEY_TOPIC, READY_LIMIT_MS);
        } finally {
            admin.shutdown();
        }
    }

    /** Waits until the broker has registered the topic with the name server. */
    private static List<MessageQueue> awaitQueues(DefaultMQProducer client, String topic, long limitMs)
            throws MQClientException {
        long limitNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMs);
        while (true) {
            try {
                return client.fetchPublishMessageQueues(topic);
            } catch (MQClientException e) {
                if (System.nanoTime() - limitNs >= 0) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_NS);
            }
        }
    }

    // The replacement for createTopic is in the administration tools, which are not part of the client.
    @SuppressWarnings("deprecation")
    @Override
    public void createDestinations(MeasurementContext context) throws MQClientException {
        DefaultMQProducer admin = startProducer();
        try {
            for (int queue = 0; queue < context.workload().destinations().count(); queue++) {
                String topic = context.destinationName(queue);
                admin.createTopic(
                        TopicValidator.AUTO_CREATE_TOPIC_KEY_TOPIC, topic, context.consumersOf(queue), Map.of());
                awaitQueues(admin, topic, REQUEST_LIMIT_MS);
            }
        } finally {
            admin.shutdown();
        }
    }

    @Override
    public BenchmarkDriverProducer openProducer(MeasurementContext context, Consumer<Exception> onFailure)
            throws MQClientException {
        DefaultMQProducer producer = startProducer();
        List<List<MessageQueue>> queues = new ArrayList<>();
        for (String topic : context.destinationNames()) {
            queues.add(awaitQueues(producer, topic, REQUEST_LIMIT_MS));
        }
        return new RocketMqBenchmarkProducer(producer, queues);
    }

    @Override
    public BenchmarkDriverConsumer openConsumer(
            MeasurementContext context, int number, BenchmarkDeliveryListener listener) throws MQClientException {
        DefaultLitePullConsumer consumer = new DefaultLitePullConsumer(context.destinationName(0) + "_" + number);
        configure(consumer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setPullBatchSize(PULL_BATCH);
        consumer.setPullThresholdForQueue(PULL_THRESHOLD);
        consumer.setPullThresholdForAll(PULL_THRESHOLD);
        consumer.setConsumeMaxSpan(PULL_THRESHOLD);
        consumer.start();
        Map<String, Integer> queues = new HashMap<>();
        List<MessageQueue> assigned = new ArrayList<>();
        for (int queue : context.destinationsOf(number)) {
            queues.put(context.destinationName(queue), queue);
            consumer.fetchMessageQueues(context.destinationName(queue)).stream()
                    .filter(each -> each.getQueueId() == context.rankOf(number))
                    .forEach(assigned::add);
        }
        consumer.assign(assigned);
        return new BenchmarkPollingConsumer(
                () -> {
                    for (MessageExt message : consumer.poll(BenchmarkPollingConsumer.POLL_MS)) {
                        listener.onMessage(message.getBody(), message.getBody().length, queues.get(message.getTopic()));
                    }
                },
                consumer::shutdown,
                listener);
    }
}
