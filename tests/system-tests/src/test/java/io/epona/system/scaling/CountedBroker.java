package io.epona.system.scaling;

import io.epona.broker.BrokerStartException;
import io.epona.broker.EponaBroker;
import io.epona.broker.settings.DeliveryPolicy;
import io.epona.broker.settings.DestinationSettings;
import io.epona.broker.settings.NamePattern;
import io.epona.protocol.Durability;
import java.io.Closeable;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** A broker for a {@link CountingClassLoader} to load. The test sees only the JDK's interfaces of it. */
public final class CountedBroker implements Supplier<String>, Closeable {
    private final EponaBroker broker;

    /** @param ruleCount how many patterns have settings, none of which matches a destination of the test */
    public CountedBroker(Path directory, int ruleCount, int graceMs) throws BrokerStartException {
        List<DestinationSettings.Rule> rules = IntStream.range(0, ruleCount)
                .mapToObj(i -> new DestinationSettings.Rule(NamePattern.of("rule." + i + ".#"), DeliveryPolicy.DEFAULT))
                .toList();
        broker = EponaBroker.builder()
                .dataDirectory(directory)
                .port(0)
                .durability(Durability.OS)
                .resumeGraceMs(graceMs)
                .scrubRate(0)
                .destinations(new DestinationSettings(true, rules))
                .start();
    }

    /** Returns the broker's URI. */
    @Override
    public String get() {
        return broker.uri();
    }

    @Override
    public void close() {
        broker.close();
    }
}
