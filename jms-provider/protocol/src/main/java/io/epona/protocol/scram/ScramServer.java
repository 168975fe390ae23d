package io.epona.protocol.scram;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/** The server side of one SCRAM exchange: {@link #begin}, then {@link #challenge}, then {@link #check}. */
public final class ScramServer {
    private final String user;
    private final String clientFirstBare;
    private final String nonce;
    private String challenge;
    private ScramVerifier verifier;

    private ScramServer(String user, String clientFirstBare, String nonce) {
        this.user = user;
        this.clientFirstBare = clientFirstBare;
        this.nonce = nonce;
    }

    /** @throws ScramException if the client-first message is malformed */
    public static ScramServer begin(String clientFirst) throws ScramException {
        return begin(clientFirst, ScramMessageFields.newNonce());
    }

    static ScramServer begin(String clientFirst, String serverNonce) throws ScramException {
        if (!clientFirst.startsWith(ScramMessageFields.GS2_HEADER)) {
            throw new ScramException("first message must begin with " + ScramMessageFields.GS2_HEADER);
        }
        String bare = clientFirst.substring(ScramMessageFields.GS2_HEADER.length());
        String user = ScramMessageFields.unescaped(ScramMessageFields.value(bare, 0, 'n'));
        return new ScramServer(user, bare, ScramMessageFields.value(bare, 1, 'r') + serverNonce);
    }

    /** The user name that the client claims. */
    public String user() {
        return user;
    }

    /** Creates the server-first message. For an unknown user, pass a decoy verifier. */
    public String challenge(ScramVerifier known) {
        verifier = known;
        challenge = "r=" + nonce + ",s=" + ScramMessageFields.base64(known.salt()) + ",i=" + known.iterations();
        return challenge;
    }

    /**
     * Verifies the client's proof.
     *
     * @return the server-final message, which authenticates the server; null if the password is wrong
     * @throws ScramException if the client-final message is malformed
     */
    public String check(String clientFinal) throws ScramException {
        String binding = ScramMessageFields.value(clientFinal, 0, 'c');
        String expected = ScramMessageFields.base64(ScramMessageFields.GS2_HEADER.getBytes(StandardCharsets.US_ASCII));
        if (challenge == null
                || !binding.equals(expected)
                || !ScramMessageFields.value(clientFinal, 1, 'r').equals(nonce)) {
            throw new ScramException("proof belongs to another attempt");
        }
        byte[] proof = ScramMessageFields.bytes(ScramMessageFields.value(clientFinal, 2, 'p'), 'p');
        if (proof.length != ScramCryptoFunctions.LENGTH) {
            throw new ScramException("proof has a wrong length: length=" + proof.length);
        }
        String authMessage = clientFirstBare + "," + challenge + ",c=" + binding + ",r=" + nonce;
        byte[] clientKey =
                ScramCryptoFunctions.xor(proof, ScramCryptoFunctions.hmac(verifier.storedKey(), authMessage));
        boolean isRight = MessageDigest.isEqual(ScramCryptoFunctions.hash(clientKey), verifier.storedKey());
        return isRight
                ? "v=" + ScramMessageFields.base64(ScramCryptoFunctions.hmac(verifier.serverKey(), authMessage))
                : null;
    }
}
