package io.epona.system.permission;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.testing.Extended;
import java.nio.file.Path;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The errors of {@code epona messages return} for a user who may not return a dead letter. */
@Extended
class DeniedReturnTest {
    @Test
    void shouldNameTheMissingPermissionAndPrintNoTotal(@TempDir Path directory) throws Exception {
        try (Deployment deployment = new Deployment(directory, ConcurrentHashMap.newKeySet());
                Scene scene = new Scene(deployment, null, 1)) {
            scene.get("subscriptionLetter");
            deployment.setRules(scene.fill("allow tested administer,browse queue://{name}\n"));

            ProbeClient.Result result = new ProbeClient(deployment, Deployment.USER)
                    .perform("epona", scene.fill("messages return queue://{name}"));

            assertFalse(result.isSuccess());
            assertTrue(result.text().contains(scene.fill("right=administer destination=topic://{name}")), result::text);
            // A slow machine may print a running count, whose time is at least a second.
            assertFalse(result.text().contains("messages in 0."), result::text);
        }
    }
}
