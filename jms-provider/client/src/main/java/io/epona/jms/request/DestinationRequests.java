package io.epona.jms.request;

import static io.epona.jms.link.AdminRequest.flag;

import io.epona.jms.link.AdminRequest;
import io.epona.jms.link.AdminRequestSender.BulkStepResult;
import io.epona.jms.link.AdminRequestSender.ListingPage;
import io.epona.jms.link.AdminRequestSender.ListingRow;
import io.epona.jms.link.ShardRouting;
import io.epona.protocol.wire.CreateDestinationEncoder;
import io.epona.protocol.wire.DeleteDestinationEncoder;
import io.epona.protocol.wire.DestinationKind;
import io.epona.protocol.wire.ListDestinationsEncoder;
import io.epona.protocol.wire.SetPropertiesEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Defines the requests for queues and topics. */
public final class DestinationRequests {
    private DestinationRequests() {}

    /** @param kind NONE for queues and topics */
    public static ListingRequest list(DestinationKind kind, String pattern) {
        return (after, maxRows) -> new AdminRequest<>(
                ShardRouting.LISTING,
                ListingPage.class,
                "list",
                List.of(after.name(), pattern),
                (request, buffer, offset, header) -> new ListDestinationsEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .kind(kind)
                        .afterKind(after.kind())
                        .maxRows(maxRows)
                        .afterName(after.name())
                        .pattern(pattern)
                        .encodedLength());
    }

    /**
     * A listing that includes the destination of this name, if there is one. A name that is also a pattern matches
     * other names too, so the listing starts just before it and stops once it has passed it.
     */
    public static ListingRequest find(DestinationKind kind, String name) {
        ListingRequest matching = list(kind, name);
        String before = name.isEmpty() ? "" : name.substring(0, name.offsetByCodePoints(name.length(), -1));
        return new ListingRequest() {
            @Override
            public AdminRequest<ListingPage> after(ListingRow row, int maxRows) {
                return matching.after(row, maxRows);
            }

            @Override
            public AdminRequest<ListingPage> first(int maxRows) {
                return after(new ListingRow(kind, before, "", null, Map.of()), maxRows);
            }

            @Override
            public boolean endsWith(ListingRow row) {
                return row.name().compareTo(name) >= 0;
            }
        };
    }

    public static AdminRequest<Void> create(DestinationKind kind, String name) {
        return new AdminRequest<>(
                ShardRouting.ALL,
                Void.class,
                "create name=" + name,
                List.of(name),
                (request, buffer, offset, header) -> new CreateDestinationEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .kind(kind)
                        .name(name)
                        .encodedLength());
    }

    /** @param changes values by key; a null value removes the property */
    public static AdminRequest<Void> setProperties(
            DestinationKind kind, String name, boolean isToBeCreated, Map<String, String> changes) {
        return setProperties(kind, name, isToBeCreated, changes, 0);
    }

    /** @param unchangedSinceMs unless 0, the request fails if the destination has a tombstone of this time or later */
    public static AdminRequest<Void> setProperties(
            DestinationKind kind,
            String name,
            boolean isToBeCreated,
            Map<String, String> changes,
            long unchangedSinceMs) {
        // A resend encodes the request again, and must not see what the caller has changed meanwhile.
        Map<String, String> copy = new HashMap<>(changes);
        return new AdminRequest<>(
                ShardRouting.WHERE_PRESENT,
                Void.class,
                "set name=" + name,
                AdminRequest.textsOf(copy, name),
                (request, buffer, offset, header) -> {
                    SetPropertiesEncoder set = new SetPropertiesEncoder().wrapAndApplyHeader(buffer, offset, header);
                    set.request(request).kind(kind).create(flag(isToBeCreated)).unchangedSinceMs(unchangedSinceMs);
                    SetPropertiesEncoder.ChangesEncoder group = set.changesCount(copy.size());
                    copy.forEach((key, value) ->
                            group.next().takenBack(flag(value == null)).key(key).value(value));
                    return set.name(name).encodedLength();
                });
    }

    /** The response counts the messages dropped. */
    public static AdminRequest<BulkStepResult> delete(DestinationKind kind, String name, boolean isForced) {
        return new AdminRequest<>(
                ShardRouting.WHERE_PRESENT,
                BulkStepResult.class,
                "delete name=" + name,
                List.of(name),
                (request, buffer, offset, header) -> new DeleteDestinationEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .request(request)
                        .kind(kind)
                        .force(flag(isForced))
                        .name(name)
                        .encodedLength());
    }
}
