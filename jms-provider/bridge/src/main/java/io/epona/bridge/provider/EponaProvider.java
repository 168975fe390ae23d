package io.epona.bridge.provider;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaRuntime;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.admin.DestinationInfo;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.Credentials;
import io.epona.jms.link.SharedClientResources;
import io.epona.jms.message.EponaMessage;
import io.epona.jms.message.EponaObjectMessage;
import io.epona.jms.shard.ShardedConnection;
import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;
import io.epona.protocol.UriText;
import io.epona.protocol.message.SenderProperties;
import io.epona.protocol.report.DuplicateDetectionRow;
import io.epona.protocol.report.PermissionRow;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.row.Row;
import jakarta.jms.Connection;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.Message;
import jakarta.jms.ObjectMessage;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Epona's own client. */
record EponaProvider(ProviderSettings settings) implements Provider {
    private static final String ID_KEY = "duplicateIdKey";
    private static final String WINDOW = "duplicateWindow";
    private static final String OWN_ID = "JMS_Epona_DuplicateId";

    EponaProvider {
        try {
            EponaUri.parse(settings.url());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(e.getMessage() + "; another provider needs its class path", e);
        }
    }

    @Override
    public boolean hasXa() {
        return true;
    }

    /**
     * Each connection has its own runtime, whose close does not wait for a prepared branch, and so frees the client id.
     */
    @Override
    public ProviderSession connect(boolean isXa, String clientId) throws JMSException {
        // A forced promotion may bring back prepared branches, which a flow recovers only when it connects again.
        String url = UriOption.REPORT_WARNINGS.setIn(UriOption.REPLACE_SUBSCRIPTIONS.setIn(settings.url(), 0), 1);
        // A flow connects again by itself, and must not take an unreachable source for an empty one.
        url = UriOption.forTool(url);
        // The messages and queues that move may have another broker's syntax.
        url = UriText.FOREIGN_SYNTAX.defaultIn(url, "warn");
        EponaRuntime runtime = new EponaRuntime();
        Connection connection = isXa
                ? new EponaXAConnectionFactory(url)
                        .with(runtime)
                        .createXAConnection(settings.user(), settings.password())
                : new EponaConnectionFactory(url).with(runtime).createConnection(settings.user(), settings.password());
        return ProviderSession.open(connection, runtime, isXa, clientId);
    }

    @Override
    public MessageFeed browse(Session session, DestinationName queue, String selector) throws JMSException {
        return wouldBeCreated(queue) ? _ -> null : Provider.super.browse(session, queue, selector);
    }

    /** Whether a browser is known to create the queue. One that would be rejected is left to report that. */
    private boolean wouldBeCreated(DestinationName queue) throws JMSException {
        try {
            read(ReportType.BROWSABLE_QUEUE, queue.name());
            return false;
        } catch (InvalidDestinationException _) {
            List<PermissionRow> rows = read(ReportType.OWN_PERMISSIONS, queue.toString());
            return rows != null
                    && rows.stream()
                            .anyMatch(row -> row.isAllowed() && row.permission().equals(PermissionRow.AUTO_CREATE));
        }
    }

    @Override
    public Optional<String> findDiscardPolicy(Session session, String queue) throws JMSException {
        return find(DestinationName.queue(queue))
                .map(info -> info.properties().get("atLimit"))
                .filter("dropOldest"::equals)
                .map(policy -> "atLimit=" + policy);
    }

    /** Includes what JMS does not see of an AMQP message, so that the target gets it or rejects the message. */
    @Override
    public Map<String, Object> properties(Message message) throws JMSException {
        Map<String, Object> properties = Provider.super.properties(message);
        byte[] envelope = ((EponaMessage) message).envelope();
        if (envelope != null) {
            Map<String, Object> hidden = new LinkedHashMap<>(AmqpSections.propertiesOf(envelope));
            // The source has not verified a sender that only the envelope names, and the target would trust the bridge.
            hidden.remove(SenderProperties.USER_ID);
            hidden.forEach(properties::putIfAbsent);
        }
        return properties;
    }

    @Override
    public void changeProperties(Message message, Map<String, String> changes) throws JMSException {
        EponaMessage own = (EponaMessage) message;
        byte[] envelope = own.envelope();
        Map<String, Object> properties = Provider.super.properties(message);
        changes.forEach((name, value) -> properties.compute(name, (_, _) -> value));
        // With the stamp, the broker would take the bridge for the sender.
        properties.remove(SenderProperties.STAMP);
        own.clearProperties();
        for (Map.Entry<String, Object> property : properties.entrySet()) {
            own.setPropertyOfAnyName(property.getKey(), property.getValue());
        }
        own.setEnvelope(envelope);
    }

    @Override
    public void setProperty(Message message, String name, Object value) throws JMSException {
        ((EponaMessage) message).setPropertyOfAnyName(name, value);
    }

    @Override
    public byte[] serializedObject(ObjectMessage message) {
        return ((EponaObjectMessage) message).serializedObject();
    }

    @Override
    public void setSerializedObject(ObjectMessage message, byte[] bytes) throws JMSException {
        ((EponaObjectMessage) message).setSerializedObject(bytes);
    }

    @Override
    public List<String> queues() throws JMSException {
        try (EponaAdmin admin = admin()) {
            return admin.destinations("").stream()
                    .filter(DestinationInfo::isQueue)
                    .map(DestinationInfo::name)
                    .toList();
        }
    }

    @Override
    public OptionalLong hiddenCount(String queue) throws JMSException {
        return find(DestinationName.queue(queue)).stream()
                .mapToLong(DestinationInfo::delayed)
                .findFirst();
    }

    @Override
    public OptionalLong depth(String queue) throws JMSException {
        return find(DestinationName.queue(queue)).stream()
                .mapToLong(DestinationInfo::messages)
                .findFirst();
    }

    @Override
    public boolean countsPreparedReceives() {
        return true;
    }

    @Override
    public boolean lacksSubscriptions(String topic) throws JMSException {
        try (EponaAdmin admin = admin()) {
            DestinationInfo info = admin.topic(topic);
            // Only the second call tells a missing topic from one that the user may not see.
            return info == null ? admin.subscriptions(topic).isEmpty() : info.subscriptions() == 0;
        } catch (InvalidDestinationException _) {
            return true;
        } catch (JMSSecurityException _) {
            return false;
        }
    }

    @Override
    public long messageLimit() throws JMSException {
        ShardedConnection connection = ShardedConnection.open(
                new BrokerUriAndCredentials(
                        EponaUri.parse(settings.url()), Credentials.of(settings.user(), settings.password())),
                SharedClientResources.SHARED);
        try {
            return connection.openSession(false).messageLimit();
        } finally {
            connection.close();
        }
    }

    @Override
    public void releaseDelayed(String queue) throws JMSException {
        try (EponaAdmin admin = admin()) {
            admin.delayed(queue).reschedule("", null, EponaAdmin.NO_LIMIT, _ -> {});
        }
    }

    @Override
    public Optional<String> findApplicationIdKey(DestinationName destination) throws JMSException {
        return applicationIdKey(duplicateDetection(destination));
    }

    @Override
    public Optional<String> findDivertedIdKey(DestinationName destination) throws JMSException {
        return applicationIdKey(divertedDuplicateDetection(destination));
    }

    private static Optional<String> applicationIdKey(List<Map<String, String>> detections) {
        List<String> keys = detections.stream()
                .filter(detection -> !"0".equals(detection.get(WINDOW)))
                .map(detection -> detection.getOrDefault(ID_KEY, UNKNOWN_ID_KEY))
                .filter(key -> !key.isEmpty() && !key.equals(OWN_ID))
                .distinct()
                .toList();
        return keys.size() > 1 ? Optional.of(UNKNOWN_ID_KEY) : keys.stream().findFirst();
    }

    @Override
    public Optional<String> findDuplicateDetectionProblem(DestinationName destination, int minWindow)
            throws JMSException {
        Stream<String> own = duplicateDetection(destination).stream()
                .flatMap(detection -> findProblem(detection, minWindow).stream());
        Stream<String> diverted = divertedDuplicateDetection(destination).stream()
                .flatMap(detection -> findProblem(detection, minWindow).stream())
                .map(problem -> "a route diverts them to another destination, and " + problem);
        return Stream.concat(own, diverted).findFirst();
    }

    private static Optional<String> findProblem(Map<String, String> detection, int minWindow) {
        String key = detection.get(ID_KEY);
        String window = detection.get(WINDOW);
        if (key != null && !key.equals(OWN_ID)) {
            return Optional.of("it checks another property: duplicateIdKey=" + key);
        }
        return window != null && Long.parseLong(window) < minWindow
                ? Optional.of("its window is smaller than a batch: duplicateWindow=" + window)
                : Optional.empty();
    }

    /**
     * The two settings in effect on each shard that may get the messages. A user who may not read the report
     * sees at most those that are the destination's own properties.
     */
    private List<Map<String, String>> duplicateDetection(DestinationName destination) throws JMSException {
        List<DuplicateDetectionRow> rows = read(ReportType.DUPLICATE_DETECTION, destination.toString());
        if (rows == null) {
            return List.of(propertiesOf(destination));
        }
        // Only a shard that has the destination knows its properties.
        boolean exists = rows.stream().anyMatch(DuplicateDetectionRow::exists);
        return settingsOf(rows.stream().filter(row -> row.exists() == exists));
    }

    /** The same for the targets of diverting routes. Such a user sees at most that there is such a route. */
    private List<Map<String, String>> divertedDuplicateDetection(DestinationName destination) throws JMSException {
        List<DuplicateDetectionRow> rows = read(ReportType.DIVERTED_DUPLICATE_DETECTION, destination.toString());
        if (rows != null) {
            return settingsOf(rows.stream());
        }
        boolean diverts = propertiesOf(destination).entrySet().stream()
                .filter(property -> property.getKey().startsWith("route."))
                .anyMatch(route -> route.getValue().startsWith("divert"));
        return diverts ? List.of(Map.of()) : List.of();
    }

    /** Returns null if the user may not read the report. */
    private <R extends Row> List<R> read(ReportType<R> report, String argument) throws JMSException {
        List<R> rows = new ArrayList<>();
        try (EponaAdmin admin = admin()) {
            admin.forEachRow(report.name(), argument, report.reading(rows::add));
        } catch (JMSSecurityException _) {
            return null;
        }
        return rows;
    }

    private static List<Map<String, String>> settingsOf(Stream<DuplicateDetectionRow> rows) {
        return rows.map(row -> Map.of(ID_KEY, row.duplicateIdKey(), WINDOW, Long.toString(row.duplicateWindow())))
                .toList();
    }

    private Map<String, String> propertiesOf(DestinationName destination) throws JMSException {
        return find(destination).map(DestinationInfo::properties).orElse(Map.of());
    }

    /** Empty if the destination does not exist, or the user may not see it. */
    private Optional<DestinationInfo> find(DestinationName destination) throws JMSException {
        try (EponaAdmin admin = admin()) {
            return Optional.ofNullable(
                    destination.isTopic() ? admin.topic(destination.name()) : admin.queue(destination.name()));
        } catch (JMSSecurityException _) {
            return Optional.empty();
        }
    }

    private EponaAdmin admin() throws JMSException {
        return EponaAdmin.connect(settings.url(), settings.user(), settings.password());
    }
}
