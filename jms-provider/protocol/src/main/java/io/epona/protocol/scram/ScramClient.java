package io.epona.protocol.scram;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/** The client side of one SCRAM exchange: {@link #first}, then {@link #proof}, then {@link #checkServer}. */
public final class ScramClient {
    private final String firstBare;
    private final String nonce;
    private String authMessage;
    private byte[] serverKey;

    /** Starts an exchange for a user. */
    public ScramClient(String user) {
        this(user, ScramMessageFields.newNonce());
    }

    ScramClient(String user, String nonce) {
        this.nonce = nonce;
        firstBare = "n=" + ScramMessageFields.escaped(user) + ",r=" + nonce;
    }

    /** The client-first message. */
    public String first() {
        return ScramMessageFields.GS2_HEADER + firstBare;
    }

    /** Derives the keys from the user's password, a salt and an iteration count; it may cache them. */
    @FunctionalInterface
    public interface KeySource {
        /** The keys. */
        ScramKeys keys(byte[] salt, int iterations);
    }

    /**
     * Computes the client-final message. Slow unless the keys are cached.
     *
     * @throws ScramException if the challenge is malformed, or its iteration count is so low that an impostor could
     *     brute-force the password, or so high that it would tie up this machine
     */
    public String proof(String challenge, KeySource source) throws ScramException {
        String fullNonce = ScramMessageFields.value(challenge, 0, 'r');
        byte[] salt = ScramMessageFields.bytes(ScramMessageFields.value(challenge, 1, 's'), 's');
        int iterations = iterations(ScramMessageFields.value(challenge, 2, 'i'));
        if (!fullNonce.startsWith(nonce) || fullNonce.length() == nonce.length()) {
            throw new ScramException("challenge belongs to another attempt");
        }
        String withoutProof =
                "c=" + ScramMessageFields.base64(ScramMessageFields.GS2_HEADER.getBytes(StandardCharsets.US_ASCII))
                        + ",r=" + fullNonce;
        authMessage = firstBare + "," + challenge + "," + withoutProof;
        ScramKeys keys = source.keys(salt, iterations);
        serverKey = keys.serverKey();
        byte[] signature = ScramCryptoFunctions.hmac(ScramCryptoFunctions.hash(keys.clientKey()), authMessage);
        return withoutProof + ",p=" + ScramMessageFields.base64(ScramCryptoFunctions.xor(keys.clientKey(), signature));
    }

    private static int iterations(String text) throws ScramException {
        int iterations = text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
        if (iterations < ScramVerifier.MIN_ITERATIONS || iterations > ScramVerifier.MAX_ITERATIONS) {
            throw new ScramException("iterations out of range: iterations=" + iterations + " allowed="
                    + ScramVerifier.MIN_ITERATIONS + ".." + ScramVerifier.MAX_ITERATIONS);
        }
        return iterations;
    }

    /** @throws ScramException if the server's signature is wrong, so that it may be an impostor */
    public void checkServer(String serverFinal) throws ScramException {
        byte[] signature = ScramMessageFields.bytes(ScramMessageFields.value(serverFinal, 0, 'v'), 'v');
        if (serverKey == null || !MessageDigest.isEqual(signature, ScramCryptoFunctions.hmac(serverKey, authMessage))) {
            throw new ScramException("server could not prove that it knows the user");
        }
    }
}
