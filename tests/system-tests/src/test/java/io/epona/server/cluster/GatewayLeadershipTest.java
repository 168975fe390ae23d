package io.epona.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.harness.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GatewayLeadershipTest {
    @Test
    void shouldListenOnlyOnTheLeaderAndAgainInALaterTerm(@TempDir Path directory) throws Exception {
        List<Integer> ports = IntStream.range(0, InMemoryNodes.COUNT)
                .mapToObj(_ -> Ports.next())
                .toList();
        Iterator<Integer> next = ports.iterator();
        try (InMemoryNodes nodes = new InMemoryNodes(
                directory,
                new InMemoryConsensus(new Random(0)),
                builder -> builder.amqpPort(next.next()).journal(journal -> journal.segmentLength(1 << 20)))) {
            assertEquals(List.of(), open(ports));

            for (int leader : new int[] {0, 1, 0}) {
                nodes.elect(leader);

                List<Integer> own = List.of(ports.get(leader));
                assertTrue(open(ports).containsAll(own));
                InMemoryNodes.await(() -> open(ports).equals(own), "only the leader listens: leader=" + leader);
            }
        }
        assertEquals(List.of(), open(ports));
    }

    private static List<Integer> open(List<Integer> ports) {
        List<Integer> open = new ArrayList<>();
        for (int port : ports) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                open.add(socket.getPort());
            } catch (SocketException _) {
                // Refused, or reset by a gateway that is stopping.
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return open;
    }
}
