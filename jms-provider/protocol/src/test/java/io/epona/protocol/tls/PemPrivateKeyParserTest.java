package io.epona.protocol.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import org.junit.jupiter.api.Test;

class PemPrivateKeyParserTest {
    /** Generated for this test by {@code openssl pkcs8 -topk8}, with the password {@code secret}. */
    private static final PemBlock ENCRYPTED =
            new PemBlock("ENCRYPTED PRIVATE KEY", Base64.getDecoder().decode("""
            MIHsMFcGCSqGSIb3DQEFDTBKMCkGCSqGSIb3DQEFDDAcBAgKxs9dMXaQjQICCAAw\
            DAYIKoZIhvcNAgkFADAdBglghkgBZQMEASoEEK1/s/h7FPTFDZkcliu0xHwEgZAD\
            YObz2WWDGXQQRsAp6lWg2xY0TjQi9b7bg2RS9haQy0IPv7Enu+hZqmL1z6zKMyKw\
            qLnUw5VY8kVrntz9Y1InZp8krOo3IeQ16Sp8BxSb6mKYKn++mnBfDro77bI35NVE\
            2E2RaFXygj0BxC7ucejda22rPrIo0b9R7Y1X1Xab2q0bXNpHEkeb2F/0xW58p54="""));

    @Test
    void shouldDecryptWhatOpensslEncrypts() throws Exception {
        PemBlock plain = PemPrivateKeyParser.decrypted(ENCRYPTED, "secret".toCharArray());

        PrivateKey key = KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(plain.content()));
        assertEquals("PRIVATE KEY", plain.type());
        assertEquals("EC", key.getAlgorithm());
    }

    @Test
    void shouldNotDecryptWithAnotherPassword() {
        assertThrows(
                GeneralSecurityException.class, () -> PemPrivateKeyParser.decrypted(ENCRYPTED, "Secret".toCharArray()));
    }
}
