package io.epona.broker;

import java.util.Random;

/** With this source of randomness, the disk of a {@link SimulatedCore} syncs only on the test's request. */
final class SyncOnRequest extends Random {
    private static final long serialVersionUID = 1;

    @Override
    public boolean nextBoolean() {
        return false;
    }
}
