package io.epona.perf.load;

import io.epona.perf.provider.ProxiedConnections;
import java.util.random.RandomGenerator;

/** Periodically disconnects a random consumer from the broker for a few seconds while messages are being sent. */
public final class DisconnectInjector implements BenchmarkProgressListener {
    private final ProxiedConnections proxies;
    private final int intervalS;
    private final int lengthS;
    private final RandomGenerator random = RandomGenerator.getDefault();
    private int ticks;
    private int cuts;

    /**
     * @param intervalS seconds between outages
     * @param lengthS seconds that an outage lasts
     */
    public DisconnectInjector(ProxiedConnections proxies, int intervalS, int lengthS) {
        this.proxies = proxies;
        this.intervalS = intervalS;
        this.lengthS = lengthS;
    }

    @Override
    public void onTick(Tick tick) {
        if (tick.stage() == Stage.DRAINING) {
            proxies.restore();
            return;
        }
        int time = ticks++ % (intervalS + lengthS);
        if (time == intervalS) {
            proxies.cut(random.nextInt(proxies.count()));
            cuts++;
        } else if (time == 0) {
            proxies.restore();
        }
    }

    /** The number of disconnects so far. */
    public int cuts() {
        return cuts;
    }
}
