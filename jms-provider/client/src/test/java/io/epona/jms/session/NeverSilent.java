package io.epona.jms.session;

/** The clock of a broker that always responds. */
public final class NeverSilent implements SilenceClock {
    @Override
    public long unresponsiveNs() {
        return 0;
    }

    @Override
    public void onResponse() {}

    @Override
    public void probe() {}
}
