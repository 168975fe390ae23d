package io.epona.bridge;

import io.epona.testing.Extended;

/** The user lacks the permission {@code manage}. */
@Extended
class ArtemisBalanceSystemTest extends OldBrokerBalanceTest {
    @Override
    OldBroker.Product product() {
        return OldBroker.Product.ARTEMIS;
    }
}
