package io.epona.gateway.core;

import io.epona.gateway.message.Address;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.gateway.GatewayPlatform;
import io.epona.protocol.report.ReportType;
import io.epona.protocol.report.SubscriptionRow;
import io.epona.protocol.wire.DestinationKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** A connection's requests about destinations and durable subscriptions. */
public final class CoreDestinations {
    private static final int MAX_RESOLVED_NAMES = 256;

    private final CoreFrameWriter frames;
    private final PendingRequests requests;
    private final GatewayPlatform platform;
    private final LongSupplier kindsVersion;
    /** The destinations that the latest bare names resolve to, until the core invalidates them. */
    private final Map<String, ResolvedKind> resolvedKinds = new HashMap<>();

    /** @param version from before the request, since an invalidation can overtake the response */
    private record ResolvedKind(DestinationKind kind, long version) {}

    /** The rows of a report, as received. */
    record ReportPage(List<Map<String, Object>> rows) {}

    CoreDestinations(
            CoreFrameWriter frames, PendingRequests requests, GatewayPlatform platform, LongSupplier kindsVersion) {
        this.frames = frames;
        this.requests = requests;
        this.platform = platform;
        this.kindsVersion = kindsVersion;
    }

    /** Asks the core for the kind of an address that has none. */
    public void resolve(Address address, Result<Address> result) {
        if (address.kind() == DestinationKind.NONE) {
            check(address, false, result);
        } else {
            result.done(address, null);
        }
    }

    /** Resolves an address, and checks that the client may send to it. */
    public void checkTarget(Address address, Result<Address> result) {
        if (address.kind() == DestinationKind.NONE) {
            resolveForSends(address.name(), result);
        } else {
            check(address, true, result);
        }
    }

    private void check(Address address, boolean sends, Result<Address> result) {
        int request = requests.add(
                DestinationKind.class,
                (kind, error) -> result.done(error == null ? new Address(kind, address.name()) : null, error));
        frames.checkDestination(request, address, sends);
    }

    /** Returns the kind that {@link #resolveForSends} has found; null if there is none, or it may have changed. */
    DestinationKind resolvedKind(String name) {
        ResolvedKind resolved = resolvedKinds.get(name);
        return resolved != null && resolved.version() == kindsVersion.getAsLong() ? resolved.kind() : null;
    }

    void resolveForSends(String name, Result<Address> result) {
        long version = kindsVersion.getAsLong();
        check(new Address(DestinationKind.NONE, name), true, (address, error) -> {
            if (error == null) {
                if (resolvedKinds.size() == MAX_RESOLVED_NAMES) {
                    resolvedKinds.clear();
                }
                resolvedKinds.put(name, new ResolvedKind(address.kind(), version));
            }
            result.done(address, error);
        });
    }

    /** Creates a temporary queue or topic, which lasts as long as the connection at most. */
    public void createTemporary(DestinationKind kind, Result<Address> result) {
        Address address = new Address(kind, Protocol.TEMPORARY_PREFIX + platform.newUuid());
        frames.createTemporary(requests.add(error -> result.done(error == null ? address : null, error)), address);
    }

    /** Deletes one of the connection's temporary destinations. */
    public void deleteTemporary(Address address, Completion completion) {
        frames.deleteTemporary(requests.add(completion), address);
    }

    /** Looks up the definition of a durable subscription. */
    public void findSubscription(String clientId, String name, Result<ConsumerSpec> result) {
        int request = requests.add(ReportPage.class, (page, error) -> {
            if (error != null) {
                result.done(null, error);
            } else if (page.rows().isEmpty()) {
                result.done(null, new CoreError(ErrorCode.NO_SUCH_SUBSCRIPTION, "no such subscription: name=" + name));
            } else {
                result.done(
                        subscription(
                                clientId,
                                name,
                                ReportType.SUBSCRIPTION.read(page.rows().getFirst())),
                        null);
            }
        });
        frames.inspect(request, ReportType.SUBSCRIPTION.name(), SubscriptionRow.about(clientId, name));
    }

    private static ConsumerSpec subscription(String clientId, String name, SubscriptionRow row) {
        return new ConsumerSpec(
                new Address(DestinationKind.TOPIC, row.topic().replaceFirst("^topic://", "")),
                row.selector(),
                row.isNoLocal(),
                new ConsumerSpec.Subscription(clientId, name, true, row.isShared()));
    }

    /** Deletes a durable subscription that has no consumer. */
    public void unsubscribe(String clientId, String name, Completion completion) {
        frames.unsubscribe(requests.add(completion), clientId, name);
    }
}
