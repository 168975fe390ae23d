package io.epona.cluster.net;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import javax.crypto.Cipher;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Encrypts and authenticates Aeron's datagrams with AES-GCM, by the record rules of DTLS. Each node draws a secret when
 * it starts, and gives it to the others over mutual TLS. A datagram is a header, which is authenticated too, the
 * ciphertext and the tag:
 *
 * <pre>
 * 0 sender   1 receiver, or -1 for any   4 marker, where Aeron has its version   8 sequence number
 * </pre>
 *
 * <p>{@link #seal} and {@link #open} belong to the Raft thread; the other methods are for any thread.
 */
public final class ClusterDatagramCipher {
    /** The receiver of the log, which all followers get, and of replies, which name their stream themselves. */
    public static final int ANY_RECEIVER = -1;

    /** The result of {@link #open} for a datagram that must be dropped. */
    public static final int REJECTED = -1;

    static final int TAG_LENGTH = 16;

    private static final int HEADER_LENGTH = 16;

    /** How much longer encryption makes a datagram. */
    public static final int OVERHEAD = HEADER_LENGTH + TAG_LENGTH;

    private static final int MARKER_OFFSET = 4;
    private static final int SEQUENCE_OFFSET = 8;
    private static final byte MARKER = (byte) 0xE1;
    private static final int SECRET_LENGTH = 32;
    private static final int MAX_DATAGRAM = 1 << 16;

    /** Added to the sender's number while it shares that with the member that it is to replace. */
    private static final int SUCCESSOR_OFFSET = 64;

    private final int node;
    private final boolean isRequired;
    private final byte[] secret = new byte[SECRET_LENGTH];
    private final DatagramEncryptionKeys ownKeys;
    private final AtomicLong sequence = new AtomicLong();
    private final AtomicLong droppedCount = new AtomicLong();
    private final Map<Integer, Sender> senders = new ConcurrentHashMap<>();
    private final ByteBuffer input = ByteBuffer.allocate(MAX_DATAGRAM);
    private final ByteBuffer output = ByteBuffer.allocate(MAX_DATAGRAM);
    private final ByteBuffer sealed = ByteBuffer.allocateDirect(MAX_DATAGRAM);
    private volatile boolean isSealing;
    private volatile int senderOffset;

    private record Sender(DatagramEncryptionKeys keys, DatagramAntiReplayWindow window) {}

    /** @param isRequired whether plain datagrams are dropped */
    public ClusterDatagramCipher(int node, boolean isRequired) {
        this.node = node;
        this.isRequired = isRequired;
        isSealing = isRequired;
        new SecureRandom().nextBytes(secret);
        ownKeys = new DatagramEncryptionKeys(secret);
    }

    /** Whether to encrypt while that is not required: only if all members can decrypt. */
    public void setSealing(boolean canAllDecrypt) {
        isSealing = isRequired || canAllDecrypt;
    }

    public boolean isSealing() {
        return isSealing;
    }

    /** Sets whether this node sends as the successor of the member with its number. */
    public void setSuccessor(boolean isSuccessor) {
        senderOffset = isSuccessor ? SUCCESSOR_OFFSET : 0;
    }

    /** Writes this node's secret. Only to a member that TLS has authenticated. */
    public void writeKey(DataOutput out) throws IOException {
        out.writeByte(node);
        out.write(secret);
        out.writeLong(sequence.get());
    }

    /**
     * Reads another node's secret. Only from a member that this node has called, and that TLS has authenticated. A
     * successor's secret is kept beside that of the member with its number.
     */
    public void readKey(DataInput in, boolean isSuccessor) throws IOException {
        int sender = in.readByte() + (isSuccessor ? SUCCESSOR_OFFSET : 0);
        byte[] theirs = new byte[SECRET_LENGTH];
        in.readFully(theirs);
        long next = in.readLong();
        senders.compute(
                sender,
                (_, known) -> known != null && known.keys().isOf(theirs)
                        ? known
                        : new Sender(new DatagramEncryptionKeys(theirs), new DatagramAntiReplayWindow(next)));
    }

    /** Reads past another node's secret. */
    public static void skipKey(DataInput in) throws IOException {
        in.readFully(new byte[Byte.BYTES + SECRET_LENGTH + Long.BYTES]);
    }

    /** How many datagrams were altered, replayed or from no member. */
    public long droppedCount() {
        return droppedCount.get();
    }

    /**
     * Returns the datagram to send, valid until the next call. Leaves the given buffer, which may be the log, as it is.
     */
    public ByteBuffer seal(ByteBuffer plain, int receiver) {
        if (!isSealing) {
            return plain;
        }
        long number = sequence.getAndIncrement();
        int length = plain.remaining();
        plain.get(plain.position(), input.array(), 0, length);
        output.putLong(0, 0)
                .put(0, (byte) (node + senderOffset))
                .put(1, (byte) receiver)
                .put(MARKER_OFFSET, MARKER)
                .putLong(SEQUENCE_OFFSET, number);
        try {
            Cipher cipher = ownKeys.cipher(Cipher.ENCRYPT_MODE, number);
            cipher.updateAAD(output.array(), 0, HEADER_LENGTH);
            int end = HEADER_LENGTH + cipher.doFinal(input.array(), 0, length, output.array(), HEADER_LENGTH);
            return sealed.clear().put(output.array(), 0, end).flip();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("datagram cannot be encrypted: length=" + length, e);
        }
    }

    static boolean isSealed(DirectBuffer datagram, int length) {
        return length >= OVERHEAD && datagram.getByte(MARKER_OFFSET) == MARKER;
    }

    /**
     * The length of the first of several encrypted datagrams from one socket. Their headers begin with the same eight
     * bytes, which ciphertext repeats only by a chance of 2^-64; the datagram would then count as lost. Aeron's data
     * and setup frames are multiples of eight bytes long.
     */
    static int firstLength(DirectBuffer joined, int length) {
        long start = joined.getLong(0);
        for (int offset = OVERHEAD; offset + OVERHEAD <= length; offset += Long.BYTES) {
            if (joined.getLong(offset) == start) {
                return offset;
            }
        }
        return length;
    }

    /** Decrypts in place, and returns the length of the plaintext or {@link #REJECTED}. */
    public int open(MutableDirectBuffer datagram, int length) {
        int plainLength = isSealed(datagram, length) ? decrypt(datagram, length) : isRequired ? REJECTED : length;
        if (plainLength == REJECTED) {
            droppedCount.incrementAndGet();
        }
        return plainLength;
    }

    private int decrypt(MutableDirectBuffer datagram, int length) {
        datagram.getBytes(0, input.array(), 0, length);
        Sender sender = senders.get((int) input.get(0));
        int receiver = input.get(1);
        long number = input.getLong(SEQUENCE_OFFSET);
        if (sender == null
                || receiver != node && receiver != ANY_RECEIVER
                || !sender.window().isFresh(number)) {
            return REJECTED;
        }
        try {
            Cipher cipher = sender.keys().cipher(Cipher.DECRYPT_MODE, number);
            cipher.updateAAD(input.array(), 0, HEADER_LENGTH);
            int plainLength = cipher.doFinal(input.array(), HEADER_LENGTH, length - HEADER_LENGTH, output.array(), 0);
            sender.window().accept(number);
            datagram.putBytes(0, output.array(), 0, plainLength);
            return plainLength;
        } catch (GeneralSecurityException _) {
            return REJECTED;
        }
    }
}
