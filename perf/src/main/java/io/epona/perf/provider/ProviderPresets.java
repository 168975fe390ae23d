package io.epona.perf.provider;

import io.epona.perf.provider.ArtemisPreset.Variant;
import java.util.List;
import java.util.stream.Collectors;

/** The registry of built-in provider presets. */
public final class ProviderPresets {
    private static final List<ProviderPreset> ALL = List.of(
            new EponaPreset(),
            new EponaClusterPreset(),
            new ArtemisPreset(Variant.CREATED),
            new ArtemisPreset(Variant.BEST),
            new ArtemisPreset(Variant.AIO),
            new ArtemisPreset(Variant.AIO_BEST),
            new ArtemisPreset(Variant.REPLICATED),
            new ActiveMqClassicPreset(),
            new OpenMqPreset(),
            new RabbitPreset());

    private ProviderPresets() {}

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
