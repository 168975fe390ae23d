package io.epona.protocol.scram;

/** The client and server keys derived from a password, salt and iteration count. As secret as the password. */
public final class ScramKeys {
    private final byte[] clientKey;
    private final byte[] serverKey;

    private ScramKeys(byte[] clientKey, byte[] serverKey) {
        this.clientKey = clientKey;
        this.serverKey = serverKey;
    }

    /** Derives the keys, which takes milliseconds for thousands of iterations. */
    public static ScramKeys derive(char[] password, byte[] salt, int iterations) {
        byte[] salted = ScramCryptoFunctions.salted(password, salt, iterations);
        return new ScramKeys(
                ScramCryptoFunctions.hmac(salted, "Client Key"), ScramCryptoFunctions.hmac(salted, "Server Key"));
    }

    byte[] clientKey() {
        return clientKey;
    }

    byte[] serverKey() {
        return serverKey;
    }

    @Override
    public String toString() {
        return "ScramKeys{secret}";
    }
}
