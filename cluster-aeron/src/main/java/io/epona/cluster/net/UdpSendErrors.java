package io.epona.cluster.net;

import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.agrona.concurrent.NanoClock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs and reports the hosts to which this machine refuses to send, as it does without a route or by a rule of its own
 * firewall. Confined to the Raft thread.
 */
final class UdpSendErrors {
    private static final Logger LOGGER = LoggerFactory.getLogger(UdpSendErrors.class);
    private static final long LOG_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    /** Errors are reported once they have lasted this long, and until none has occurred for as long. */
    private static final long LASTING_NS = TimeUnit.SECONDS.toNanos(1);

    private final NanoClock clock;
    private final Map<InetAddress, Errors> byHost = new LinkedHashMap<>();

    private static final class Errors {
        private String cause;
        private long firstNs;
        private long lastNs;
        private long loggedNs;

        Errors(long nowNs) {
            firstNs = nowNs;
            lastNs = nowNs;
            loggedNs = nowNs - LOG_INTERVAL_NS;
        }
    }

    UdpSendErrors(NanoClock clock) {
        this.clock = clock;
    }

    void add(InetAddress host, String cause) {
        long nowNs = clock.nanoTime();
        Errors errors = byHost.computeIfAbsent(host, _ -> new Errors(nowNs));
        errors.cause = cause;
        errors.firstNs = nowNs - errors.lastNs > LASTING_NS ? nowNs : errors.firstNs;
        errors.lastNs = nowNs;
        if (nowNs - errors.loggedNs >= LOG_INTERVAL_NS) {
            errors.loggedNs = nowNs;
            LOGGER.warn(
                    "datagrams to a member cannot be sent; check this machine's routes and firewall: to={} cause={}",
                    host.getHostAddress(),
                    errors.cause);
        }
    }

    /** Each host to which sends keep failing, with the cause; empty if there is none. */
    String describe() {
        long nowNs = clock.nanoTime();
        byHost.values().removeIf(errors -> nowNs - errors.lastNs > LOG_INTERVAL_NS);
        return byHost.entrySet().stream()
                .filter(host -> isLasting(host.getValue(), nowNs))
                .map(host -> host.getKey().getHostAddress() + " (" + host.getValue().cause + ")")
                .collect(Collectors.joining(", "));
    }

    private static boolean isLasting(Errors errors, long nowNs) {
        return errors.lastNs - errors.firstNs >= LASTING_NS && nowNs - errors.lastNs <= LASTING_NS;
    }
}
