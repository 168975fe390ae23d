package io.epona.ra;

import org.junit.jupiter.api.Test;

/** Runs the resource adapter in a stock Open Liberty. */
class OpenLibertyIT {
    @Test
    void shouldLoseAndDoubleNothingWhenTheServerIsKilled() throws Exception {
        WildFlyIT.run("epona.liberty", "liberty.xml");
    }
}
