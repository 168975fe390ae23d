package io.epona.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.replica.Agreement;
import io.epona.protocol.tls.TlsFiles;
import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** The signatures that the manual shows for an embedded node. The rest of this module's public classes may change. */
class EmbeddingApiTest {
    @Test
    void shouldKeepTheSignaturesOfTheManual() throws NoSuchMethodException {
        List<Executable> shown = List.of(
                ClusterSettings.class.getMethod("members", String.class),
                ClusterSettings.class.getConstructor(int.class, List.class, Path.class, long.class, int.class),
                ClusterSettings.class.getConstructor(
                        int.class, List.class, Path.class, long.class, int.class, NetworkSettings.class),
                ClusterSettings.class.getConstructor(
                        int.class,
                        List.class,
                        Path.class,
                        long.class,
                        int.class,
                        NetworkSettings.class,
                        PreferredLeaders.class),
                NetworkSettings.class.getConstructor(
                        int.class, String.class, TlsFiles.class, boolean.class, String.class),
                PreferredLeaders.class.getConstructor(Set.class, int.class),
                AeronAgreement.class.getConstructor(ClusterSettings.class),
                AeronAgreement.class.getMethod("seed", Path.class, Consumer.class));

        for (Executable member : shown) {
            assertTrue(Modifier.isPublic(member.getDeclaringClass().getModifiers()), member::toString);
        }
        assertTrue(Agreement.class.isAssignableFrom(AeronAgreement.class));
    }
}
