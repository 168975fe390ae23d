package io.epona.bridge.provider;

/** Chooses the provider for a broker's settings. */
public final class Providers {
    private Providers() {}

    /**
     * Loads the client, but does not connect.
     *
     * @throws IllegalArgumentException if the settings are invalid
     */
    public static Provider of(ProviderSettings settings) {
        if (settings.isEpona()) {
            return new EponaProvider(settings);
        }
        ForeignClient client = new ForeignClient(settings);
        if (client.factoryClass().startsWith(ClientPackages.ARTEMIS)) {
            return new ArtemisProvider(client);
        }
        return client.factoryClass().startsWith(ClientPackages.CLASSIC)
                ? new ClassicProvider(client)
                : new StandardProvider(client);
    }
}
