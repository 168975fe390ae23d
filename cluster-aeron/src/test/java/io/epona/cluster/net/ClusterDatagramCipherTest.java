package io.epona.cluster.net;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Cipher;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Node 0 sends, and node 1 has its key. */
class ClusterDatagramCipherTest {
    private static final byte[] PLAIN =
            "\0\0\0\0\0 a confidential message of some length".getBytes(StandardCharsets.US_ASCII);

    private final ClusterDatagramCipher sender = new ClusterDatagramCipher(0, true);
    private final ClusterDatagramCipher receiver = new ClusterDatagramCipher(1, true);

    private static void giveKey(ClusterDatagramCipher from, ClusterDatagramCipher to) throws IOException {
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        from.writeKey(new DataOutputStream(key));
        to.readKey(new DataInputStream(new ByteArrayInputStream(key.toByteArray())), false);
    }

    @BeforeEach
    void exchangeKeys() throws IOException {
        giveKey(sender, receiver);
    }

    private static byte[] seal(ClusterDatagramCipher from, int to) {
        ByteBuffer sealed = from.seal(ByteBuffer.wrap(PLAIN), to);
        byte[] datagram = new byte[sealed.remaining()];
        sealed.get(datagram);
        return datagram;
    }

    private static boolean accepts(ClusterDatagramCipher node, byte[] datagram) {
        byte[] copy = datagram.clone();
        int length = node.open(new UnsafeBuffer(copy), copy.length);
        if (length != ClusterDatagramCipher.REJECTED) {
            assertArrayEquals(PLAIN, Arrays.copyOf(copy, length));
        }
        return length != ClusterDatagramCipher.REJECTED;
    }

    @Test
    void shouldHideTheContentAndAcceptEachDatagramOnceInAnyOrder() {
        byte[] first = seal(sender, 1);
        byte[] second = seal(sender, ClusterDatagramCipher.ANY_RECEIVER);

        assertFalse(new String(first, StandardCharsets.ISO_8859_1).contains("confidential"));
        assertTrue(accepts(receiver, second));
        assertTrue(accepts(receiver, first));
        assertFalse(accepts(receiver, first));
        assertFalse(accepts(receiver, second));
        assertEquals(2, receiver.droppedCount());
    }

    @Test
    void shouldDropADatagramWithAnyBitAlteredOrAnyLengthCut() {
        byte[] datagram = seal(sender, 1);
        for (int bit = 0; bit < datagram.length * Byte.SIZE; bit++) {
            byte[] altered = datagram.clone();
            altered[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            assertFalse(accepts(receiver, altered), "bit=" + bit);
            assertFalse(accepts(receiver, Arrays.copyOf(datagram, bit / Byte.SIZE)));
        }

        assertTrue(accepts(receiver, datagram));
    }

    @Test
    void shouldDropDatagramsFromNonMembersOrForAnotherNode() {
        assertFalse(accepts(receiver, seal(new ClusterDatagramCipher(0, true), 1)));
        assertFalse(accepts(receiver, seal(new ClusterDatagramCipher(2, true), 1)));
        assertFalse(accepts(receiver, seal(sender, 2)));
        assertFalse(accepts(receiver, PLAIN));
    }

    @Test
    void shouldRejectAReplayAfterARestartOrKeyExchange() throws IOException {
        byte[] recorded = seal(sender, 1);
        assertTrue(accepts(receiver, recorded));
        ClusterDatagramCipher restarted = new ClusterDatagramCipher(1, true);

        giveKey(sender, restarted);
        giveKey(sender, receiver);

        assertFalse(accepts(restarted, recorded));
        assertFalse(accepts(receiver, recorded));
        assertTrue(accepts(restarted, seal(sender, 1)));
    }

    @Test
    void shouldSendAndAcceptPlaintextDuringMigration() throws IOException {
        ClusterDatagramCipher optional = new ClusterDatagramCipher(2, false);
        giveKey(optional, receiver);

        assertArrayEquals(PLAIN, seal(optional, 1));
        assertTrue(accepts(optional, PLAIN));
        optional.setSealing(true);
        assertTrue(accepts(receiver, seal(optional, 1)));
    }

    @Test
    void shouldForgetWhatHasLeftTheWindow() {
        DatagramAntiReplayWindow window = new DatagramAntiReplayWindow(0);
        window.accept(1);

        window.accept(DatagramAntiReplayWindow.SIZE + 2);

        assertFalse(window.isFresh(2));
        assertTrue(window.isFresh(3));
        assertTrue(window.isFresh(DatagramAntiReplayWindow.SIZE + 1), "shares its bit with 1");
    }

    @Test
    void shouldUseAnotherKeyInEachGeneration() throws GeneralSecurityException {
        DatagramEncryptionKeys keys = new DatagramEncryptionKeys(new byte[32]);
        long next = 1L << DatagramEncryptionKeys.GENERATION_BITS;
        byte[] late = keys.cipher(Cipher.ENCRYPT_MODE, next - 1).doFinal(PLAIN);
        byte[] early = keys.cipher(Cipher.ENCRYPT_MODE, next).doFinal(PLAIN);

        assertNotEquals(keys.key(next - 1), keys.key(next));
        assertArrayEquals(PLAIN, keys.cipher(Cipher.DECRYPT_MODE, next).doFinal(early));
        assertArrayEquals(PLAIN, keys.cipher(Cipher.DECRYPT_MODE, next - 1).doFinal(late));
    }
}
