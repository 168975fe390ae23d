package io.epona.perf.provider;

import io.epona.perf.provider.ArtemisBenchmarkPreset.Variant;
import java.util.List;
import java.util.stream.Collectors;

/** The registry of built-in provider presets. */
public final class PresetRegistry {
    private static final List<ProviderPreset> ALL = List.of(
            new EponaBenchmarkPreset(),
            EponaBenchmarkPreset.withoutFsync(),
            new EponaClusterBenchmarkPreset(new EponaBenchmarkPreset(), false),
            new ArtemisBenchmarkPreset(Variant.CREATED),
            new ArtemisBenchmarkPreset(Variant.BEST),
            new ArtemisBenchmarkPreset(Variant.AIO),
            new ArtemisBenchmarkPreset(Variant.AIO_BEST),
            new ArtemisBenchmarkPreset(Variant.REPLICATED),
            new ActiveMqClassicBenchmarkPreset(),
            new OpenMqBenchmarkPreset(),
            new RabbitMqBenchmarkPreset(),
            new RabbitMqQuorumBenchmarkPreset(1, null),
            new RabbitMqQuorumBenchmarkPreset(3, null),
            new KafkaBenchmarkPreset(1, true),
            new KafkaBenchmarkPreset(1, false),
            new KafkaBenchmarkPreset(3, true),
            new KafkaBenchmarkPreset(3, false),
            new RocketMqBenchmarkPreset(),
            new AmqpBenchmarkPreset("epona-amqp", new EponaBenchmarkPreset()),
            new AmqpBenchmarkPreset("artemis-amqp", new ArtemisBenchmarkPreset(Variant.AMQP)),
            new AmqpBenchmarkPreset("rabbitmq-amqp", new RabbitMqQuorumBenchmarkPreset(1, null)),
            new EponaClusterBenchmarkPreset(new EponaBenchmarkPreset(), true));

    private PresetRegistry() {}

    /** Returns all presets. */
    public static List<ProviderPreset> all() {
        return ALL;
    }

    /** @throws ProviderException if no preset has this name */
    public static ProviderPreset named(String name) throws ProviderException {
        return ALL.stream()
                .filter(preset -> preset.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new ProviderException("unknown provider: name=" + name + " known="
                        + ALL.stream().map(ProviderPreset::name).collect(Collectors.joining(","))));
    }
}
