package io.epona.cluster.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends through this machine's kernel. A receiver with {@code UDP_GRO} reads each batch as it was sent. */
class UdpBatchSenderTest {
    private static final int TIMEOUT_MS = 30_000;

    private final UdpBatchSender batches = new UdpBatchSender(new UdpSendErrors(System::nanoTime), true);
    private DatagramChannel sender;
    private DatagramChannel receiver;

    @BeforeEach
    void open() throws IOException {
        sender = bind();
        receiver = bind();
        assumeTrue(System.getProperty("os.name").equals("Linux"), "needs Linux");
        assertEquals(Optional.empty(), UdpOffload.obstacle());
        batches.begin();
    }

    @AfterEach
    void close() throws IOException {
        sender.close();
        receiver.close();
    }

    @Test
    void shouldDeliverTheSameDatagramsToAReceiverThatDoesNotJoinThem() throws IOException {
        List<Integer> lengths = List.of(1_408, 1_408, 96, 96, 1_408, 2_000, 40_000, 32);

        send(lengths, receiver);
        batches.flush();

        for (int i = 0; i < lengths.size(); i++) {
            assertEquals(datagram(i, lengths.get(i)), receive(receiver));
        }
    }

    @Test
    void shouldEndABatchWithAShorterDatagramAndBeforeALongerOne() throws IOException {
        UdpOffload.UDP_GRO.set(receiver, 1);

        send(List.of(1_408, 1_408, 96, 96, 96, 1_408), receiver);
        batches.flush();

        assertEquals(List.of(2_912, 192, 1_408), readLengths(receiver, 3));
    }

    @ParameterizedTest
    @CsvSource({"32, 63, 63", "32, 64, 64", "32, 65, 64", "1300, 49, 49", "1300, 50, 50", "1300, 51, 50"})
    void shouldKeepABatchWithinTheKernelsLimits(int length, int count, int firstCount) throws IOException {
        UdpOffload.UDP_GRO.set(receiver, 1);

        send(Collections.nCopies(count, length), receiver);
        batches.flush();

        assertEquals(List.of(firstCount * length), readLengths(receiver, 1));
    }

    @Test
    void shouldSendABatchAfterTheFirstCycleThatAddsNothingWhileAnotherGrows() throws IOException {
        try (DatagramChannel other = bind()) {
            UdpOffload.UDP_GRO.set(other, 1);
            send(List.of(64), receiver);
            for (int cycle = 0; cycle < 2; cycle++) {
                send(List.of(1_408), other);
                batches.endCycle();
            }
            assertEquals(List.of(64), readLengths(receiver, 1));

            send(List.of(1_408), other);
            batches.flush();
            assertEquals(List.of(3 * 1_408), readLengths(other, 1));
        }
    }

    @Test
    void shouldSendAtOnceOutsideOfTheDriversCycles() throws IOException {
        batches.flush();

        send(List.of(1_408), receiver);

        assertEquals(List.of(1_408), readLengths(receiver, 1));
    }

    private static DatagramChannel bind() throws IOException {
        DatagramChannel socket =
                DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        socket.socket().setSoTimeout(TIMEOUT_MS);
        return socket;
    }

    private static ByteBuffer datagram(int number, int length) {
        return ByteBuffer.allocate(length).putInt(0, number).putInt(length - Integer.BYTES, number);
    }

    private void send(List<Integer> lengths, DatagramChannel to) throws IOException {
        for (int i = 0; i < lengths.size(); i++) {
            assertTrue(batches.send(sender, datagram(i, lengths.get(i)), (InetSocketAddress) to.getLocalAddress()));
        }
    }

    private static ByteBuffer receive(DatagramChannel socket) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[1 << 16], 1 << 16);
        socket.socket().receive(packet);
        return ByteBuffer.wrap(packet.getData(), 0, packet.getLength());
    }

    private static List<Integer> readLengths(DatagramChannel socket, int count) throws IOException {
        List<Integer> lengths = new ArrayList<>();
        while (lengths.size() < count) {
            lengths.add(receive(socket).remaining());
        }
        return lengths;
    }
}
