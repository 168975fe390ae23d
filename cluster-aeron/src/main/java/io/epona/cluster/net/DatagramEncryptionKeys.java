package io.epona.cluster.net;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The AES keys of one sender, derived from its secret: a new one for each generation of sequence numbers. For one
 * thread.
 */
final class DatagramEncryptionKeys {
    /** Fewer records than TLS 1.3 allows for one AES-GCM key, also with the largest MTU. */
    static final int GENERATION_BITS = 22;

    private static final String DERIVATION = "HmacSHA256";

    private final byte[] secret;
    private final Cipher cipher;
    private long generation = -1;
    private SecretKeySpec key;

    DatagramEncryptionKeys(byte[] secret) {
        this.secret = secret.clone();
        try {
            cipher = Cipher.getInstance("AES/GCM/NoPadding");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no AES-GCM", e);
        }
    }

    /** Any thread. */
    boolean isOf(byte[] otherSecret) {
        return MessageDigest.isEqual(secret, otherSecret);
    }

    SecretKeySpec key(long sequence) throws GeneralSecurityException {
        if (sequence >>> GENERATION_BITS != generation) {
            generation = sequence >>> GENERATION_BITS;
            Mac mac = Mac.getInstance(DERIVATION);
            mac.init(new SecretKeySpec(secret, DERIVATION));
            key = new SecretKeySpec(
                    mac.doFinal(
                            ByteBuffer.allocate(Long.BYTES).putLong(generation).array()),
                    "AES");
        }
        return key;
    }

    /** A cipher for one datagram, whose sequence number is the nonce. */
    Cipher cipher(int mode, long sequence) throws GeneralSecurityException {
        byte[] nonce = ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                .putLong(Integer.BYTES, sequence)
                .array();
        cipher.init(mode, key(sequence), new GCMParameterSpec(ClusterDatagramCipher.TAG_LENGTH * Byte.SIZE, nonce));
        return cipher;
    }
}
