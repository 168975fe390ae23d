package io.epona.server.definition;

import io.epona.broker.destination.SubscriptionKey;
import io.epona.jms.admin.DurableSubscriptionInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.admin.Schedule;
import io.epona.jms.destination.EponaTopic;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.ScheduleRow;
import io.epona.protocol.text.JmsNameValidator;
import io.epona.protocol.text.Utf8;
import io.epona.server.shell.BrokerLogin;
import io.epona.server.shell.BrokerReports;
import io.epona.tools.transfer.BrokerDefinition;
import io.epona.tools.transfer.BrokerDefinitions;
import io.epona.tools.transfer.DefinitionsPlan;
import io.epona.tools.transfer.DestinationDefinition;
import io.epona.tools.transfer.DestinationUri;
import io.epona.tools.transfer.DurableSubscriptionDefinition;
import io.epona.tools.transfer.ScheduleDefinition;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reads and changes the definitions of a running broker. Every change is durable on return. Confined to one thread. */
public final class BrokerDefinitionsClient implements AutoCloseable {
    private final BrokerLogin login;
    private final EponaAdmin admin;

    public BrokerDefinitionsClient(BrokerLogin login) throws JMSException {
        this.login = login;
        admin = login.connectAdmin();
    }

    /** The definitions that the user may see. */
    public BrokerDefinitions read() throws JMSException {
        BrokerDefinitions definitions = new BrokerDefinitions();
        admin.forEachDestination(
                "",
                each -> definitions.put(new DestinationDefinition(
                        new DestinationUri(each.isQueue(), each.name()), new TreeMap<>(each.properties()))));
        admin.durableSubscriptions().forEach("", each -> definitions.put(definition(each)));
        for (ScheduleRow row : BrokerReports.list(admin, ReportType.SCHEDULES, "")) {
            definitions.put(schedule(row));
        }
        return definitions;
    }

    /** Like {@link #read()}, plus those of the wanted subscriptions that the user may open but not list. */
    public BrokerDefinitions readFor(BrokerDefinitions wanted) throws JMSException {
        BrokerDefinitions definitions = read();
        for (SubscriptionKey key : wanted.subscriptions().keySet()) {
            DurableSubscriptionInfo unlisted = definitions.subscriptions().containsKey(key) ? null : find(key);
            if (unlisted != null) {
                definitions.put(definition(unlisted));
            }
        }
        return definitions;
    }

    private DurableSubscriptionInfo find(SubscriptionKey key) throws JMSException {
        return admin.durableSubscriptions().find(key.clientId(), key.name());
    }

    private static DurableSubscriptionDefinition definition(DurableSubscriptionInfo info) {
        return new DurableSubscriptionDefinition(
                new SubscriptionKey(info.clientId(), info.name()),
                DestinationUri.topic(info.topic()),
                info.selector(),
                info.isShared(),
                info.isNoLocal());
    }

    private ScheduleDefinition schedule(ScheduleRow row) throws JMSException {
        StringBuilder body = new StringBuilder();
        SortedMap<String, String> properties = new TreeMap<>();
        BrokerReports.forEach(admin, ReportType.SCHEDULE_MESSAGE, row.name(), part -> {
            if (part.isProperty()) {
                properties.put(part.name(), part.text());
            } else {
                body.append(part.text());
            }
        });
        return new ScheduleDefinition(
                row.name(),
                row.cron(),
                ZoneId.of(row.zone()),
                DestinationUri.parse(row.destination()),
                body.toString(),
                properties);
    }

    /**
     * Describes each change that a client could not make, although a journal may hold such a definition. Changes
     * nothing. Missing permissions and exhausted limits show only when a change is made.
     */
    public List<String> findProblems(DefinitionsPlan plan) throws JMSException {
        List<String> problems = new ArrayList<>();
        for (BrokerDefinition definition : plan.changed(BrokerDefinition.class)) {
            if (!isWellFormed(definition.row().toMap())) {
                problems.add("text has half of a surrogate pair: " + definition.describe());
            }
        }
        List<DurableSubscriptionDefinition> withClientId = plan.changed(DurableSubscriptionDefinition.class).stream()
                .filter(each -> !each.key().clientId().isEmpty())
                .toList();
        Set<String> inUse = withClientId.isEmpty() ? Set.of() : connectedClientIds();
        for (DurableSubscriptionDefinition subscription : withClientId) {
            String clientId = subscription.key().clientId();
            String problem = inUse.contains(clientId)
                    ? "is in use, stop its application first"
                    : JmsNameValidator.findProblem(clientId);
            if (problem != null) {
                problems.add(subscription.describe() + ": client id " + problem);
            }
        }
        return problems;
    }

    /** Describes each schedule that the plan replaces although it has due messages to send, which would be lost. */
    List<String> findOverdueSchedules(DefinitionsPlan plan) throws JMSException {
        Set<String> replaced = plan.changed(ScheduleDefinition.class).stream()
                .map(ScheduleDefinition::name)
                .collect(Collectors.toSet());
        long nowMs = InstantSource.system().millis();
        return BrokerReports.list(admin, ReportType.SCHEDULES, "").stream()
                .filter(row -> replaced.contains(row.name()) && row.nextMs() != 0 && row.nextMs() <= nowMs)
                .map(row -> "schedule=" + row.name() + " due=" + Instant.ofEpochMilli(row.nextMs()))
                .toList();
    }

    private static boolean isWellFormed(Object value) {
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .allMatch(each -> isWellFormed(each.getKey()) && isWellFormed(each.getValue()));
        }
        return !(value instanceof String text) || Utf8.isWellFormed(text);
    }

    /** Empty if the user may not list connections. */
    private Set<String> connectedClientIds() throws JMSException {
        Set<String> clientIds = new HashSet<>();
        try {
            BrokerReports.forEach(admin, ReportType.CONNECTIONS, "", row -> {
                if (!row.isLost()) {
                    clientIds.add(row.clientId());
                }
            });
        } catch (JMSSecurityException _) {
            return Set.of();
        }
        return clientIds;
    }

    /** Creates the destination if it is missing, and sets or removes the properties that the definition has. */
    public void apply(DestinationDefinition destination) throws JMSException {
        DestinationUri uri = destination.uri();
        if (destination.properties().isEmpty()) {
            create(uri);
        } else if (uri.isQueue()) {
            admin.setQueueProperties(uri.name(), true, destination.properties());
        } else {
            admin.setTopicProperties(uri.name(), true, destination.properties());
        }
    }

    private void create(DestinationUri uri) throws JMSException {
        if (uri.isQueue()) {
            admin.createQueue(uri.name());
        } else {
            admin.createTopic(uri.name());
        }
    }

    /**
     * Creates subscriptions, and their topics. Fails for one that exists with another definition.
     *
     * @throws jakarta.jms.InvalidClientIDException if an application is connected with one of their client ids
     */
    public void createSubscriptions(List<DurableSubscriptionDefinition> subscriptions) throws JMSException {
        Map<String, List<DurableSubscriptionDefinition>> byClientId = subscriptions.stream()
                .collect(Collectors.groupingBy(each -> each.key().clientId(), TreeMap::new, Collectors.toList()));
        for (Map.Entry<String, List<DurableSubscriptionDefinition>> client : byClientId.entrySet()) {
            try (Connection connection = login.connect()) {
                if (!client.getKey().isEmpty()) {
                    connection.setClientID(client.getKey());
                }
                Session session = connection.createSession();
                for (DurableSubscriptionDefinition subscription : client.getValue()) {
                    create(session, subscription);
                }
            }
        }
    }

    private void create(Session session, DurableSubscriptionDefinition subscription) throws JMSException {
        // The URL's replaceSubscriptions would replace a subscription that has been created since the plan was made.
        DurableSubscriptionInfo known = find(subscription.key());
        if (known != null && !definition(known).equals(subscription)) {
            throw new JMSException("subscription exists with another definition: " + subscription.describe());
        }
        if (!subscription.topic().isWildcard()) {
            createIfPermitted(subscription.topic());
        }
        EponaTopic topic = EponaTopic.named(subscription.topic().name());
        String name = subscription.key().name();
        MessageConsumer consumer = subscription.isShared()
                ? session.createSharedDurableConsumer(topic, name, subscription.selector())
                : session.createDurableConsumer(topic, name, subscription.selector(), subscription.isNoLocal());
        consumer.close();
    }

    /** Returns false if the user may not create the topic. It may well exist; if not, subscribing to it fails. */
    private boolean createIfPermitted(DestinationUri topic) throws JMSException {
        try {
            create(topic);
            return true;
        } catch (JMSSecurityException _) {
            return false;
        }
    }

    /** Creates a schedule, and its destination. */
    public void create(ScheduleDefinition schedule) throws JMSException {
        create(schedule.destination());
        createAs(schedule.name(), schedule);
    }

    private void createAs(String name, ScheduleDefinition schedule) throws JMSException {
        admin.createSchedule(new Schedule(
                name,
                schedule.cron(),
                schedule.zone(),
                schedule.destination().toString(),
                schedule.body(),
                schedule.properties()));
    }

    /** Replaces a schedule. If the broker rejects the new one, the former is restored. */
    void replace(ScheduleDefinition former, ScheduleDefinition schedule) throws JMSException {
        create(schedule.destination());
        requirePermissions(schedule);
        admin.deleteSchedule(schedule.name());
        try {
            createAs(schedule.name(), schedule);
        } catch (JMSException e) {
            restore(former);
            throw e;
        }
    }

    /**
     * A user who may not impersonate the former creator becomes the sender, which is better than losing the schedule.
     */
    private void restore(ScheduleDefinition former) throws JMSException {
        try {
            createAs(former.name(), former);
        } catch (JMSException e) {
            if (!ErrorCode.FORGED_SENDER.label().equals(e.getErrorCode())) {
                throw e;
            }
            createAs(former.name(), former.withoutSender());
        }
    }

    /**
     * Deleting a schedule needs fewer permissions than creating one, so a user could delete it and then neither replace
     * nor restore it. The broker checks the permissions before the name, so an empty name asks for them without
     * creating anything.
     */
    private void requirePermissions(ScheduleDefinition schedule) throws JMSException {
        try {
            createAs("", schedule);
        } catch (JMSException e) {
            if (!ErrorCode.INVALID_DESTINATION.label().equals(e.getErrorCode())) {
                throw e;
            }
        }
    }

    @Override
    public void close() {
        admin.close();
    }
}
