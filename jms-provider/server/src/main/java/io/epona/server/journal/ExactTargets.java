package io.epona.server.journal;

import io.epona.broker.destination.ImportTargets;
import io.epona.broker.destination.SubscriptionKey;
import io.epona.broker.users.Permission;
import io.epona.broker.users.PermissionScope;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.report.ReportType;
import io.epona.server.shell.BrokerReports;
import io.epona.tools.transfer.BrokerDefinitions;
import io.epona.tools.transfer.DestinationUri;
import io.epona.tools.transfer.DurableSubscriptionDefinition;
import io.epona.tools.transfer.ImportedMessage;
import io.epona.tools.transfer.InvalidImportException;
import io.epona.tools.transfer.MessageImportEncoder;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Addresses the messages of an online import to the subscriptions that the file lists; see {@link ImportTargets}. */
final class ExactTargets {
    private final MessageImportEncoder encoder = new MessageImportEncoder();
    private final DurableSubscribers subscribers;
    private final boolean hasRoutes;

    ExactTargets(BrokerDefinitions current, BrokerDefinitions imported) {
        subscribers = DurableSubscribers.of(current, imported);
        hasRoutes = OnlineImportDifferences.countRoutes(current) > 0;
    }

    /** Returns the message to send for an entry, which is given in both forms. */
    ImportedMessage address(Map<String, Object> entry, ImportedMessage plain) throws InvalidImportException {
        if (!needsProperty(plain)) {
            return plain;
        }
        Map<Object, Object> properties = new LinkedHashMap<>();
        if (entry.get("properties") instanceof Map<?, ?> own) {
            properties.putAll(own);
        }
        properties.put(ImportTargets.PROPERTY, Map.of("string", ImportTargets.encode(listed(plain))));
        Map<String, Object> send = BrokerImportTarget.asSend(entry);
        send.put("properties", properties);
        return encoder.write(send);
    }

    private boolean needsProperty(ImportedMessage message) {
        return hasRoutes || !listed(message).isEmpty();
    }

    /** Empty for a queue's message, and for a send of an XA branch, which has not been published yet. */
    private static List<SubscriptionKey> listed(ImportedMessage message) {
        return message.targets().stream()
                .map(ImportedMessage.Target::subscription)
                .filter(Objects::nonNull)
                .map(DurableSubscriptionDefinition::key)
                .toList();
    }

    /** Returns the first destination whose messages the user may not address. Blocks. */
    Optional<String> findForbidden(ExportFileReader reader, EponaAdmin admin)
            throws IOException, InvalidImportException, JMSException {
        if (administers(admin, PermissionScope.BROKER.toString())) {
            return Optional.empty();
        }
        Set<String> checked = new HashSet<>();
        for (Map<String, Object> entry = reader.nextMessage(); entry != null; entry = reader.nextMessage()) {
            ImportedMessage message = encoder.write(BrokerImportTarget.asSend(entry));
            String to = DestinationUri.of(message.headers()).toString();
            if (isQueued(message) && needsProperty(message) && checked.add(to) && !administers(admin, to)) {
                return Optional.of(to);
            }
        }
        return Optional.empty();
    }

    private static boolean administers(EponaAdmin admin, String scope) throws JMSException {
        return BrokerReports.list(admin, ReportType.OWN_PERMISSIONS, scope).stream()
                .anyMatch(row -> row.isAllowed() && row.permission().equals(Permission.ADMINISTER.label()));
    }

    /** Whether an online import sends it at all. */
    static boolean isQueued(ImportedMessage message) {
        return message.branch() == null && !message.history().isConsumed();
    }

    /** Whether none of the subscriptions that a message lists receives it. */
    boolean isOrphaned(ImportedMessage message) {
        List<SubscriptionKey> listed = listed(message);
        return !listed.isEmpty() && Collections.disjoint(subscribers.receivers(message), listed);
    }

    /**
     * Counts the messages that will not arrive as listed.
     *
     * @throws InvalidImportException if the property takes one beyond the limit
     */
    long countInexact(ExportFileReader reader, int messageLimit) throws IOException, InvalidImportException {
        long count = 0;
        for (Map<String, Object> entry = reader.nextMessage(); entry != null; entry = reader.nextMessage()) {
            ImportedMessage message = encoder.write(BrokerImportTarget.asSend(entry));
            if (!isQueued(message)) {
                continue;
            }
            int required = address(entry, message).requiredLimit();
            BrokerImportTarget.checkLength(new ExportFileSurvey.Longest(required, reader.lineNumber()), messageLimit);
            List<SubscriptionKey> listed = listed(message);
            boolean areAllKnown = listed.isEmpty()
                    ? message.destination().isQueue() || entry.get("subscriptions") == null
                    : subscribers.receivers(message).containsAll(listed);
            boolean isAddressable = !needsProperty(message) || entry.get("propertiesBase64") == null;
            count += areAllKnown && isAddressable ? 0 : 1;
        }
        return count;
    }
}
