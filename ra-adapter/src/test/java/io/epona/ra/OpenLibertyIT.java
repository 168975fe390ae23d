package io.epona.ra;

import org.junit.jupiter.api.Test;

/** Runs the resource adapter in a stock Open Liberty. */
class OpenLibertyIT {
    @Test
    void shouldProcessExactlyOnceWhenTheServerIsKilled() throws Exception {
        WildFlyIT.run("epona.liberty", "liberty.xml");
    }
}
