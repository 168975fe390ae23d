package io.epona.perf.load;

import io.epona.perf.provider.Detours;
import java.util.random.RandomGenerator;

/** Periodically disconnects a random consumer from the broker for a few seconds while messages are being sent. */
public final class Cutter implements Watcher {
    private final Detours detours;
    private final int intervalS;
    private final int lengthS;
    private final RandomGenerator random = RandomGenerator.getDefault();
    private int ticks;
    private int cuts;

    /**
     * @param intervalS seconds between outages
     * @param lengthS seconds that an outage lasts
     */
    public Cutter(Detours detours, int intervalS, int lengthS) {
        this.detours = detours;
        this.intervalS = intervalS;
        this.lengthS = lengthS;
    }

    @Override
    public void onTick(Tick tick) {
        if (tick.stage() == Stage.DRAINING) {
            detours.mend();
            return;
        }
        int time = ticks++ % (intervalS + lengthS);
        if (time == intervalS) {
            detours.cut(random.nextInt(detours.count()));
            cuts++;
        } else if (time == 0) {
            detours.mend();
        }
    }

    /** The number of disconnects so far. */
    public int cuts() {
        return cuts;
    }
}
