package io.epona.system.model;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.jms.EponaJms;
import io.epona.jms.admin.DelayedMessages;
import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Replay;
import io.epona.jms.admin.Schedule;
import io.epona.testing.driver.AdminDriver;
import io.epona.testing.driver.BrokerResponse;
import io.epona.testing.driver.ModelDestinationName;
import io.epona.testing.driver.ModelMessage;
import io.epona.testing.driver.ModelScheduleSpec;
import io.epona.testing.driver.ModelSelector;
import io.epona.testing.driver.ObservedDelivery;
import io.epona.testing.driver.ObservedDestination;
import jakarta.jms.Connection;
import jakarta.jms.Message;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;

/** Performs the model's administrative operations through {@link EponaAdmin}. */
final class JmsAdmin implements AdminDriver {
    private static final LongConsumer NO_PROGRESS = _ -> {};
    private static final long CATCH_UP_NS = TimeUnit.SECONDS.toNanos(30);

    /** Never due during a trial, unless that is at midnight before a leap day. */
    private static final String SELDOM = "0 0 29 2 *";

    private final EponaAdmin admin;
    private final Connection connection;
    private final JmsMessages messages;
    private final ModelClock clock;

    /** @param connection any, for searches */
    JmsAdmin(EponaAdmin admin, Connection connection, JmsMessages messages, ModelClock clock) {
        this.admin = admin;
        this.connection = connection;
        this.messages = messages;
        this.clock = clock;
    }

    private static String uri(ModelDestinationName modelDestinationName) {
        return (modelDestinationName.isTopic() ? "topic://" : "queue://") + modelDestinationName.name();
    }

    @Override
    public BrokerResponse create(ModelDestinationName destination) {
        return JmsCall.attempt(
                destination.isTopic()
                        ? () -> admin.createTopic(destination.name())
                        : () -> admin.createQueue(destination.name()));
    }

    @Override
    public BrokerResponse delete(ModelDestinationName destination, boolean isForced, Set<Integer> closed) {
        String name = destination.name();
        return JmsCall.count(
                () -> destination.isTopic() ? admin.deleteTopic(name, isForced) : admin.deleteQueue(name, isForced));
    }

    @Override
    public BrokerResponse setProperties(ModelDestinationName destination, Map<String, String> changes) {
        return JmsCall.attempt(
                destination.isTopic()
                        ? () -> admin.setTopicProperties(destination.name(), true, changes)
                        : () -> admin.setQueueProperties(destination.name(), true, changes));
    }

    @Override
    public BrokerResponse purge(ModelDestinationName queue, ModelSelector selector, int limit) {
        return JmsCall.count(() ->
                admin.purge(queue.name(), selector.text(), limit, NO_PROGRESS).count());
    }

    @Override
    public BrokerResponse move(
            ModelDestinationName queue, ModelDestinationName target, ModelSelector selector, int limit) {
        return JmsCall.count(() -> admin.move(queue.name(), target.name(), selector.text(), limit, NO_PROGRESS)
                .count());
    }

    @Override
    public BrokerResponse reschedule(ModelDestinationName queue, ModelSelector selector, long dueMs) {
        DelayedMessages delayed = JmsCall.get(() -> admin.delayed(queue.name()));
        Instant due = dueMs == 0 ? null : clock.future(dueMs);
        return JmsCall.count(() -> (dueMs < 0
                        ? delayed.cancel(selector.text(), EponaAdmin.NO_LIMIT, NO_PROGRESS)
                        : delayed.reschedule(selector.text(), due, EponaAdmin.NO_LIMIT, NO_PROGRESS))
                .count());
    }

    @Override
    public BrokerResponse replay(
            ModelDestinationName source, ModelDestinationName target, ModelSelector selector, long fromMs, long toMs) {
        Replay replay =
                new Replay(!source.isTopic(), source.name(), clock.start(), null, selector.text(), target.name());
        return JmsCall.count(() -> admin.replay(replay, NO_PROGRESS));
    }

    @Override
    public BrokerResponse seek(String clientId, String subscription, long fromMs) {
        return JmsCall.attempt(() -> admin.seek(clientId, subscription, clock.point(fromMs)));
    }

    @Override
    public List<ObservedDelivery> browseSubscription(String clientId, String subscription, ModelSelector selector) {
        List<ObservedDelivery> browsed = new ArrayList<>();
        JmsCall.run(() -> {
            Enumeration<Message> all = admin.durableSubscriptions().browse(clientId, subscription, selector.text());
            while (all.hasMoreElements()) {
                browsed.add(messages.delivery(0, browsed.size(), all.nextElement()));
            }
        });
        return browsed;
    }

    @Override
    public BrokerResponse purgeSubscription(String clientId, String subscription, ModelSelector selector, int limit) {
        awaitCaughtUp(clientId, subscription);
        return JmsCall.count(() -> admin.durableSubscriptions()
                .purge(clientId, subscription, selector.text(), limit, NO_PROGRESS)
                .count());
    }

    @Override
    public BrokerResponse deleteSubscription(String clientId, String subscription, boolean isForced) {
        awaitCaughtUp(clientId, subscription);
        return JmsCall.count(() -> admin.durableSubscriptions().delete(clientId, subscription, isForced));
    }

    /** The model's catch-ups end at once. The broker may have every message and still be reading the log. */
    private void awaitCaughtUp(String clientId, String subscription) {
        long deadlineNs = System.nanoTime() + CATCH_UP_NS;
        while (JmsCall.get(() -> admin.durableSubscriptions().find(clientId, subscription))
                .backlog()
                .isCatchingUp()) {
            assertTrue(System.nanoTime() - deadlineNs < 0, "catch-up does not end: subscription=" + subscription);
        }
    }

    @Override
    public BrokerResponse createSchedule(ModelScheduleSpec schedule) {
        return JmsCall.attempt(() -> admin.createSchedule(new Schedule(
                schedule.name(),
                SELDOM,
                ZoneId.of("UTC"),
                uri(schedule.destination()),
                new String(schedule.body().bytes(), StandardCharsets.UTF_8),
                schedule.properties().properties())));
    }

    @Override
    public BrokerResponse deleteSchedule(String name) {
        return JmsCall.attempt(() -> admin.deleteSchedule(name));
    }

    @Override
    public Map<ModelDestinationName, ObservedDestination> destinations() {
        Map<ModelDestinationName, ObservedDestination> states = new HashMap<>();
        for (DestinationInfo info : JmsCall.get(() -> admin.destinations(""))) {
            if (info.name().startsWith(ModelBroker.FOREIGN_PREFIX)) {
                continue;
            }
            states.put(
                    new ModelDestinationName(info.name(), !info.isQueue()),
                    new ObservedDestination(info.messages(), info.inFlight(), info.delayed(), info.properties()));
        }
        return states;
    }

    @Override
    public Map<String, Long> subscriptions(ModelDestinationName topic) {
        return JmsCall.get(() -> admin.durableSubscriptions().list(topic.name())).stream()
                .collect(Collectors.toMap(
                        info -> info.clientId() + "/" + info.name(),
                        info -> info.backlog().messages()));
    }

    @Override
    public boolean isStored(ModelMessage message) {
        return JmsCall.get(() -> EponaJms.isStored(connection, messages.messageIds.get(message.id())));
    }

    @Override
    public void readReports(ModelDestinationName destination, ModelMessage message) {
        for (String report : List.of("status", "destinations", "connections", "consumers", "schedules")) {
            rows(report, "");
        }
        rows("pastMessages", (destination.isPattern() ? "*" : uri(destination)) + " 0 0 " + ModelSelector.RED.text());
        if (message != null) {
            rows("messageTrace", messages.messageIds.get(message.id()));
        }
    }

    List<Map<String, Object>> rows(String report, String about) {
        List<Map<String, Object>> rows = new ArrayList<>();
        JmsCall.run(() -> admin.forEachRow(report, about, rows::add));
        return rows;
    }
}
