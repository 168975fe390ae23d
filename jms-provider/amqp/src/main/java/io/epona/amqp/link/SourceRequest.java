package io.epona.amqp.link;

import io.epona.amqp.message.AmqpAddresses;
import io.epona.gateway.core.Completion;
import io.epona.gateway.core.ConsumerSpec;
import io.epona.gateway.core.CoreConnection;
import io.epona.gateway.core.CoreError;
import io.epona.gateway.core.Result;
import io.epona.gateway.message.Address;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.wire.DestinationKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.qpid.protonj2.types.DescribedType;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Modified;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.TerminusDurability;
import org.apache.qpid.protonj2.types.messaging.TerminusExpiryPolicy;
import org.apache.qpid.protonj2.types.transport.Attach;

/**
 * The source in a receiver's {@code attach}: a queue, a topic, a subscription or a temporary destination, and filters.
 */
final class SourceRequest {
    private static final Symbol SHARED = Symbol.valueOf("shared");
    private static final Symbol GLOBAL = Symbol.valueOf("global");
    private static final Symbol AUTO_DELETE = Symbol.valueOf("auto-delete");
    private static final Symbol COPY = Symbol.valueOf("copy");
    private static final Symbol SELECTOR_NAME = Symbol.valueOf("apache.org:selector-filter:string");
    private static final Symbol NO_LOCAL_NAME = Symbol.valueOf("apache.org:no-local-filter:list");
    private static final UnsignedLong SELECTOR_CODE = UnsignedLong.valueOf(0x0000468C00000004L);
    private static final UnsignedLong NO_LOCAL_CODE = UnsignedLong.valueOf(0x0000468C00000003L);
    private static final Symbol[] OUTCOMES = {
        Accepted.DESCRIPTOR_SYMBOL, Rejected.DESCRIPTOR_SYMBOL, Released.DESCRIPTOR_SYMBOL, Modified.DESCRIPTOR_SYMBOL
    };

    private final Attach attach;
    /** Null to look up a durable subscription by the link's name. */
    private final Source source;

    private final LinkContext context;
    private final Map<Symbol, Object> appliedFilters = new LinkedHashMap<>();

    SourceRequest(Attach attach, LinkContext context) {
        this.attach = attach;
        this.source = attach.getSource();
        this.context = context;
    }

    void resolve(Result<ConsumerSpec> result) {
        CoreConnection core = context.core();
        Result<Address> onAddress = (address, error) -> result.done(error == null ? spec(address) : null, error);
        if (source == null) {
            Symbol[] desired = attach.getDesiredCapabilities();
            core.destinations().findSubscription(clientId(desired), name(desired), result);
        } else if (source.isDynamic()) {
            Termini.createTemporary(core, source.getCapabilities(), onAddress);
        } else if (source.getAddress() == null || source.getAddress().isEmpty()) {
            result.done(null, new CoreError(ErrorCode.INVALID_DESTINATION, "source has no address"));
        } else {
            core.destinations()
                    .resolve(
                            AmqpAddresses.parse(source.getAddress(), Termini.kind(source.getCapabilities())),
                            onAddress);
        }
    }

    private ConsumerSpec spec(Address address) {
        boolean isTopic = address.kind() == DestinationKind.TOPIC;
        List<String> selectors = new ArrayList<>();
        boolean isNoLocal = false;
        for (Map.Entry<Symbol, Object> entry : Objects.requireNonNullElse(source.getFilter(), Map.<Symbol, Object>of())
                .entrySet()) {
            if (is(entry.getValue(), SELECTOR_NAME, SELECTOR_CODE)
                    && ((DescribedType) entry.getValue()).getDescribed() instanceof String selector) {
                selectors.add(selector);
                appliedFilters.put(entry.getKey(), entry.getValue());
            } else if (isTopic && is(entry.getValue(), NO_LOCAL_NAME, NO_LOCAL_CODE)) {
                isNoLocal = true;
                appliedFilters.put(entry.getKey(), entry.getValue());
            }
        }
        selectors.removeIf(String::isBlank);
        String selector =
                selectors.size() > 1 ? "(" + String.join(") AND (", selectors) + ")" : String.join("", selectors);
        boolean isAutoDelete = Termini.has(source.getCapabilities(), AUTO_DELETE);
        return new ConsumerSpec(address, selector, isNoLocal, isTopic ? subscription() : null, isAutoDelete);
    }

    private static boolean is(Object filter, Symbol name, UnsignedLong code) {
        return filter instanceof DescribedType described
                && (name.equals(described.getDescriptor()) || code.equals(described.getDescriptor()));
    }

    private ConsumerSpec.Subscription subscription() {
        Symbol[] capabilities = source.getCapabilities();
        boolean isDurable = source.getDurable() != null && source.getDurable() != TerminusDurability.NONE;
        boolean isShared = Termini.has(capabilities, SHARED);
        return isDurable || isShared
                ? new ConsumerSpec.Subscription(clientId(capabilities), name(capabilities), isDurable, isShared)
                : null;
    }

    private String clientId(Symbol[] capabilities) {
        return Termini.has(capabilities, GLOBAL) ? "" : context.containerId();
    }

    /** The links of a shared subscription are told apart by what follows a vertical bar. */
    private String name(Symbol[] capabilities) {
        int bar = attach.getName().indexOf('|');
        return bar >= 0 && Termini.has(capabilities, SHARED) ? attach.getName().substring(0, bar) : attach.getName();
    }

    boolean isBrowser(ConsumerSpec spec) {
        return spec.address().kind() == DestinationKind.QUEUE && COPY.equals(source.getDistributionMode());
    }

    boolean releasesByDefault() {
        return source != null && source.getDefaultOutcome() instanceof Released;
    }

    /** The source that is in effect, with only the filters that are applied. */
    Source describe(ConsumerSpec spec) {
        Source actual = source == null ? describeFound(spec) : source.copy();
        if (actual.isDynamic()) {
            actual.setAddress(spec.address().name());
        }
        return actual.setFilter(appliedFilters.isEmpty() ? null : appliedFilters)
                .setOutcomes(OUTCOMES)
                .setDefaultOutcome(releasesByDefault() ? Released.getInstance() : new Modified(true, false));
    }

    private Source describeFound(ConsumerSpec spec) {
        if (!spec.selector().isEmpty()) {
            appliedFilters.put(
                    Symbol.valueOf("jms-selector"), new UnknownDescribedType(SELECTOR_CODE, spec.selector()));
        }
        if (spec.isNoLocal()) {
            appliedFilters.put(Symbol.valueOf("no-local"), new UnknownDescribedType(NO_LOCAL_CODE, List.of()));
        }
        List<Symbol> capabilities = new ArrayList<>(List.of(Termini.TOPIC));
        if (spec.subscription().isShared()) {
            capabilities.add(SHARED);
        }
        if (spec.subscription().clientId().isEmpty()) {
            capabilities.add(GLOBAL);
        }
        return new Source()
                .setAddress(spec.address().name())
                .setDurable(TerminusDurability.UNSETTLED_STATE)
                .setExpiryPolicy(TerminusExpiryPolicy.NEVER)
                .setDistributionMode(COPY)
                .setCapabilities(capabilities.toArray(Symbol[]::new));
    }

    /** Deletes what ends with the link: its temporary destination, or the durable subscription that it closes. */
    void release(ConsumerSpec spec, boolean isClosing, Completion onReleased) {
        ConsumerSpec.Subscription subscription = spec.subscription();
        if (source != null && source.isDynamic()) {
            Termini.deleteTemporary(context.core(), spec.address(), () -> onReleased.done(null));
        } else if (isClosing && subscription != null && subscription.isDurable()) {
            context.core().destinations().unsubscribe(subscription.clientId(), subscription.name(), onReleased);
        } else {
            onReleased.done(null);
        }
    }
}
