package io.epona.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.broker.replica.BatchId;
import io.epona.cluster.ClusterSettings;
import io.epona.cluster.LoopbackMembers;
import io.epona.cluster.base.ClusterNodeCounters;
import io.epona.cluster.base.MemberEndpoints;
import io.epona.cluster.base.NodeSettings;
import io.epona.cluster.log.RaftLogStartupRepair;
import io.epona.cluster.net.ClusterSocketFactory;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UncorrectedAeronTest {
    @Test
    void shouldRefuseToStartOnAnAeronWithoutTheCorrections(@TempDir Path directory) throws Exception {
        Class<?> node = new UncorrectedLoader().loadClass(Node.class.getName());

        Throwable refusal = assertThrows(
                        InvocationTargetException.class,
                        () -> node.getMethod("start", Path.class).invoke(null, directory))
                .getCause();

        assertTrue(refusal.getMessage().contains("Aeron lacks Epona's corrections"), refusal.toString());
    }

    /** Starts the Raft thread of a node. */
    public static final class Node {
        private Node() {}

        public static void start(Path directory) throws IOException {
            List<MemberEndpoints> members = LoopbackMembers.create(3).stream()
                    .map(member -> new MemberEndpoints(member.host(), member.port()))
                    .toList();
            NodeSettings settings =
                    new NodeSettings(0, members, directory, ClusterSettings.MIN_LOG_LENGTH, 1_000, 0, "", null, false);
            try (AeronNodeLifecycle node = new AeronNodeLifecycle(
                    settings,
                    new ClusterSocketFactory(settings),
                    new AeronErrorLogger(() -> {}, System::nanoTime),
                    new ClusterNodeCounters(),
                    new RaftLogStartupRepair(directory).recover(BatchId.START, 0),
                    () -> {},
                    _ -> {})) {
                node.start();
            }
        }
    }

    /** Loads the cluster's classes again, with a consensus module that creates Aeron's own agent. */
    private static final class UncorrectedLoader extends ClassLoader {
        @Override
        protected synchronized Class<?> loadClass(String name, boolean isToResolve) throws ClassNotFoundException {
            if (!name.matches("io\\.epona\\.(cluster|consensus|shaded\\.io\\.aeron)\\..*")) {
                return super.loadClass(name, isToResolve);
            } else if (findLoadedClass(name) != null) {
                return findLoadedClass(name);
            }
            try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
                String code = new String(file.readAllBytes(), StandardCharsets.ISO_8859_1);
                if (name.endsWith(".ConsensusModule")) {
                    code = code.replace(
                            constant("io/epona/consensus/CorrectedAgent"),
                            constant("io/epona/shaded/io/aeron/cluster/ConsensusModuleAgent"));
                }
                return defineClass(name, code.getBytes(StandardCharsets.ISO_8859_1), 0, code.length());
            } catch (IOException e) {
                throw new ClassNotFoundException(name, e);
            }
        }

        /** A short text as a class file stores it. */
        private static String constant(String text) {
            return "\0" + (char) text.length() + text;
        }
    }
}
