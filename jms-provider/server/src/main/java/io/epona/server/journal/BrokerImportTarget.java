package io.epona.server.journal;

import io.epona.broker.message.queue.QueueEntryDeadlines;
import io.epona.broker.settings.Route;
import io.epona.jms.admin.EponaAdmin;
import io.epona.jms.destination.EponaQueue;
import io.epona.jms.destination.EponaTopic;
import io.epona.jms.link.BrokerUriAndCredentials;
import io.epona.jms.link.Credentials;
import io.epona.jms.link.SharedClientResources;
import io.epona.jms.message.JmsMessageDecoder;
import io.epona.jms.session.EncodedMessageSlice;
import io.epona.jms.shard.ShardedConnection;
import io.epona.jms.shard.ShardedSession;
import io.epona.protocol.Protocol;
import io.epona.protocol.message.EncodedMessage;
import io.epona.protocol.message.ImportedMessageFlag;
import io.epona.protocol.report.PromotionRow;
import io.epona.protocol.report.ReportType;
import io.epona.server.definition.BrokerDefinitionsClient;
import io.epona.server.shell.BrokerLogin;
import io.epona.server.shell.BrokerReports;
import io.epona.server.shell.CommandErrorReporter;
import io.epona.tools.transfer.BrokerDefinitions;
import io.epona.tools.transfer.DefinitionsPlan;
import io.epona.tools.transfer.DestinationDefinition;
import io.epona.tools.transfer.DestinationUri;
import io.epona.tools.transfer.DurableSubscriptionDefinition;
import io.epona.tools.transfer.ImportedMessage;
import io.epona.tools.transfer.InvalidImportException;
import io.epona.tools.transfer.LossOrigin;
import io.epona.tools.transfer.MessageImportEncoder;
import io.epona.tools.transfer.ScheduleDefinition;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Imports into a running broker, as a client: applies the definitions, and sends the messages in transactions. */
final class BrokerImportTarget implements MessageImportTarget {
    private static final int BATCH_COUNT = 256;
    private static final long BATCH_LENGTH = 4L * 1024 * 1024;

    private final MessageImportEncoder encoder = new MessageImportEncoder();
    private final JmsMessageDecoder decoder = new JmsMessageDecoder();
    private final OnlineImportLosses losses = new OnlineImportLosses();
    private final BrokerLogin login;
    private final boolean allowsDifferences;
    private final boolean wantsExactTargets;
    private final InstantSource clock;
    private final ShardedConnection connection;
    /** Below the JMS API, whose producers would replace the ids and times. */
    private final ShardedSession session;

    /** Null without {@code --once}. Otherwise it owns the connection. */
    private final ImportProgress progress;

    /** Null if only messages are imported, which needs no administrative permission. */
    private BrokerDefinitionsClient definitions;

    /** Null if the messages are sent like any others. */
    private ExactTargets exact;

    private DefinitionsPlan plan;
    private ImportedMessage previous;
    private boolean isPreviousRepeated;
    private long confirmedCount;
    private long skippedCount;
    private long repeatedCount;
    private long unsubscribedCount;
    private long evictedCount;
    private int batchCount;
    private int batchUnsubscribedCount;
    private long batchLength;

    /** @param allowsDifferences whether to import what a client can, if the result will differ from the source */
    BrokerImportTarget(
            BrokerLogin login,
            boolean allowsDifferences,
            boolean wantsExactTargets,
            ImportProgress progress,
            InstantSource clock)
            throws JMSException {
        this.login = login;
        this.allowsDifferences = allowsDifferences;
        this.wantsExactTargets = wantsExactTargets;
        this.clock = clock;
        this.progress = progress;
        if (progress != null) {
            connection = progress.connection();
            session = progress.session();
            return;
        }
        connection = ShardedConnection.open(
                new BrokerUriAndCredentials(login.uri(), Credentials.of(login.user(), login.password())),
                SharedClientResources.SHARED);
        try {
            session = connection.openSession(true);
        } catch (JMSException e) {
            connection.close();
            throw e;
        }
    }

    @Override
    public void check(ExportFileSurvey survey, PrintWriter err)
            throws InvalidImportException, IOException, JMSException {
        checkLength(survey.longest(), session.messageLimit());
        if (survey.lossOrigin().isPresent()) {
            checkPromotion(survey.lossOrigin().get());
        }
        BrokerDefinitions current = null;
        if (!survey.isMessagesOnly()) {
            definitions = new BrokerDefinitionsClient(login);
            current = readDefinitions();
            plan = new DefinitionsPlan(current, survey.state().definitions(), false);
            JournalImportTarget.rejectConflicts(
                    plan.steps(DefinitionsPlan.Action.CONFLICT).stream()
                            .map(DefinitionsPlan.Step::describe)
                            .toList(),
                    err);
            List<String> problems = definitions.findProblems(plan);
            if (!problems.isEmpty()) {
                problems.forEach(err::println);
                throw new InvalidImportException("a client cannot create these definitions now; correct that, or import"
                        + " into the directory of a stopped broker: problems=" + problems.size());
            }
        }
        exact = exactTargets(survey, current);
        if (exact != null && !mayAddress(survey, err)) {
            exact = null;
        }
        List<String> differences = exact == null
                ? OnlineImportDifferences.ofPlainSends(survey, current)
                : OnlineImportDifferences.of(survey, exact, session.messageLimit());
        differences.forEach(difference -> err.println("difference: " + difference));
        if (!differences.isEmpty() && !allowsDifferences && !survey.isMessagesOnly()) {
            throw new InvalidImportException("a running broker cannot reproduce this export; import into the directory"
                    + " of a stopped broker, or accept the differences with --allow-differences");
        }
        err.println("a running broker gives the messages new arrival times, from which age limits and retention count");
    }

    static void checkLength(ExportFileSurvey.Longest longest, int limit) throws InvalidImportException {
        if (longest.requiredLimit() > limit) {
            throw new InvalidImportException(
                    "a message has grown beyond what a client may send, or comes from a broker with a higher limit; raise limits.messageSize, import into the"
                            + " directory of a stopped broker, or delete that line: line=" + longest.line()
                            + " limit=" + limit);
        }
    }

    private void checkPromotion(LossOrigin origin) throws InvalidImportException, JMSException {
        try (EponaAdmin admin = login.connectAdmin()) {
            for (PromotionRow site : BrokerReports.list(admin, ReportType.PROMOTION, "")) {
                origin.checkMark(site);
            }
        }
    }

    /** The files of a loss report need no option. Returns null for plain sends. */
    private ExactTargets exactTargets(ExportFileSurvey survey, BrokerDefinitions current) throws JMSException {
        boolean isImplied = survey.lossOrigin().isPresent() && !survey.isMessagesOnly();
        if (!wantsExactTargets && !isImplied) {
            return null;
        } else if (current != null) {
            return new ExactTargets(current, survey.state().definitions());
        }
        try (BrokerDefinitionsClient client = new BrokerDefinitionsClient(login)) {
            return new ExactTargets(client.read(), survey.state().definitions());
        }
    }

    /** A user who may only send can still import a loss report, if plain sends reach the same durable subscriptions. */
    private boolean mayAddress(ExportFileSurvey survey, PrintWriter err)
            throws InvalidImportException, IOException, JMSException {
        try (EponaAdmin admin = login.connectAdmin()) {
            Optional<String> forbidden = exact.findForbidden(survey.file().newReader(), admin);
            if (forbidden.isEmpty()) {
                return true;
            }
            String reason = "exact targets need the permission administer: destination=" + forbidden.get();
            if (wantsExactTargets) {
                throw new InvalidImportException(reason);
            }
            err.println("messages are sent like any others, because " + reason);
            return false;
        }
    }

    private BrokerDefinitions readDefinitions() throws InvalidImportException {
        try {
            return definitions.read();
        } catch (JMSException e) {
            throw new InvalidImportException("cannot read the broker's definitions: " + CommandErrorReporter.cause(e)
                    + "; to send only the messages, use --messages-only");
        }
    }

    @Override
    public boolean hasQueue(String name) throws JMSException {
        try (EponaAdmin admin = login.connectAdmin()) {
            return admin.queue(name) != null;
        } catch (JMSSecurityException _) {
            return false;
        }
    }

    @Override
    public boolean isOnce() {
        return progress != null;
    }

    @Override
    public void begin() throws JMSException {
        if (progress != null) {
            progress.begin();
        }
        if (definitions != null) {
            for (DestinationDefinition destination : plan.changed(DestinationDefinition.class)) {
                definitions.apply(whileImporting(destination));
            }
            definitions.createSubscriptions(plan.changed(DurableSubscriptionDefinition.class));
        }
        losses.begin(login);
    }

    /**
     * A queue may have more messages than its limit, and may be paused. Either would block the import's sends. Routes
     * would copy the messages again.
     */
    private static DestinationDefinition whileImporting(DestinationDefinition destination) {
        SortedMap<String, String> properties = new TreeMap<>(destination.properties());
        properties.keySet().removeAll(List.of("maxMessages", "maxBytes", "maxAgeMs"));
        properties.remove("paused", "senders");
        properties.keySet().removeIf(Route::isKey);
        properties.replace("paused", "both", "receivers");
        return new DestinationDefinition(destination.uri(), properties);
    }

    @Override
    public void add(Map<String, Object> entry, long line) throws InvalidImportException, JMSException {
        ImportedMessage message = encoder.write(asSend(entry));
        EncodedMessage headers = message.headers();
        boolean isQueued = ExactTargets.isQueued(message);
        boolean isCopy = message.isCopyOf(previous);
        if (isCopy && exact == null) {
            return;
        }
        // With the definitions, the broker knows the expiry queue and handles an expired message as the source would.
        boolean isExpired =
                definitions == null && headers.expirationMs() != 0 && headers.expirationMs() <= clock.millis();
        if (isExpired || !isQueued) {
            skippedCount++;
            return;
        }
        if (!isCopy) {
            // The lines of one publication share a transaction, because the progress counts whole publications.
            confirmIfFull();
            previous = message;
            isPreviousRepeated = progress != null && progress.isImported(line);
        }
        if (isPreviousRepeated) {
            repeatedCount++;
        } else if (exact == null) {
            send(message, headers);
            confirmIfFull();
        } else {
            send(exact.address(entry, message), headers);
        }
    }

    private void send(ImportedMessage message, EncodedMessage headers) throws JMSException {
        DestinationUri to = DestinationUri.of(headers);
        String group = groupOf(message);
        ImportedMessageFlag.set(message.encoded());
        session.lock().lock();
        try {
            session.send(
                    sendable(message),
                    headers.isPersistent(),
                    true,
                    to.isQueue() ? new EponaQueue(to.name()) : EponaTopic.named(to.name()),
                    group);
        } finally {
            session.lock().unlock();
        }
        batchCount++;
        batchUnsubscribedCount += losses.onSent(message) && (exact == null || !exact.isOrphaned(message)) ? 0 : 1;
        batchLength += message.encoded().length;
    }

    private void confirmIfFull() throws JMSException {
        if (batchCount >= BATCH_COUNT || batchLength >= BATCH_LENGTH) {
            confirm();
        }
    }

    /**
     * The broker's properties may have taken a compressed message beyond the length up to which a client may compress.
     */
    private static EncodedMessageSlice sendable(ImportedMessage message) {
        EncodedMessageSlice slice = new EncodedMessageSlice(message.encoded(), 0, message.encoded().length);
        return message.headers().isCompressed() && slice.plainLength() > Protocol.MAX_MESSAGE_LENGTH
                ? slice.decompressed()
                : slice;
    }

    @Override
    public boolean isCovered(Map<String, Object> entry) throws InvalidImportException {
        return encoder.write(asSend(entry)).isCopyOf(previous);
    }

    /** Null if it has none, or its properties are malformed, which the broker treats alike. */
    private String groupOf(ImportedMessage message) {
        if (connection.map() == null || !message.headers().mayHaveGroup()) {
            return null;
        }
        try {
            return decoder.decode(message.encoded(), 0, message.encoded().length, 1)
                                    .getObjectProperty("JMSXGroupID")
                            instanceof String group
                    ? group
                    : null;
        } catch (JMSException _) {
            return null;
        }
    }

    /** A send takes its destination and due time from the message's headers. */
    static Map<String, Object> asSend(Map<String, Object> entry) {
        Map<String, Object> send = new HashMap<>(entry);
        DestinationUri destination = DestinationUri.parse(String.valueOf(entry.get("destination")));
        // A wildcard is not a valid send target, so that message goes to the topic that it was originally sent to.
        if (destination != null && !destination.isWildcard()) {
            send.remove("jmsDestination");
        }
        if (entry.get("dueTime") instanceof Long dueMs) {
            boolean isDelayed = dueMs > 0 && !QueueEntryDeadlines.isDeadLetterDue(dueMs);
            send.put("delayed", isDelayed);
            send.put("deliveryTime", isDelayed ? dueMs : entry.get("deliveryTime"));
        }
        return send;
    }

    @Override
    public void confirm() throws JMSException {
        if (batchCount > 0) {
            if (progress != null) {
                progress.beforeCommit();
            }
            session.transactions().commit();
            confirmedCount += batchCount - batchUnsubscribedCount;
            unsubscribedCount += batchUnsubscribedCount;
            batchUnsubscribedCount = 0;
            batchCount = 0;
            batchLength = 0;
        }
    }

    @Override
    public void finish() throws JMSException {
        confirm();
        if (definitions != null) {
            for (DestinationDefinition destination : plan.changed(DestinationDefinition.class)) {
                if (!destination.equals(whileImporting(destination))) {
                    definitions.apply(destination);
                }
            }
            for (ScheduleDefinition schedule : plan.changed(ScheduleDefinition.class)) {
                definitions.create(schedule);
            }
        }
        evictedCount = losses.finish();
    }

    @Override
    public boolean isConfirmed() {
        return batchCount == 0;
    }

    @Override
    public Optional<String> unacceptedLoss() {
        return evictedCount == 0 || allowsDifferences
                ? Optional.empty()
                : Optional.of("limits have dropped or dead-lettered messages: count=" + evictedCount);
    }

    @Override
    public long confirmedCount() {
        return confirmedCount;
    }

    @Override
    public long skippedCount() {
        return skippedCount + repeatedCount + unsubscribedCount;
    }

    @Override
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>(losses.warnings());
        if (skippedCount > 0) {
            warnings.add("messages were skipped, because they had expired, were consumed or belong to a prepared"
                    + " branch: count=" + skippedCount);
        }
        if (repeatedCount > 0) {
            warnings.add("messages were skipped, because they are imported already: count=" + repeatedCount
                    + " progress=" + progress.queue());
        }
        if (unsubscribedCount > 0) {
            warnings.add("messages were published but not queued, because their topic has no matching durable"
                    + " subscription: count=" + unsubscribedCount);
        }
        return warnings;
    }

    @Override
    public void close() throws JMSException {
        if (definitions != null) {
            definitions.close();
        }
        losses.close();
        if (progress == null) {
            connection.close();
        } else {
            progress.close();
        }
    }
}
