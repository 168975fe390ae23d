package io.epona.protocol.tls;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKey;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/** Parses the private key formats of PEM files: PKCS #8, encrypted or not, and the traditional RSA and EC formats. */
final class PemPrivateKeyParser {
    private static final byte SEQUENCE = 0x30;
    private static final byte OCTETS = 0x04;
    private static final byte[] VERSION_0 = {0x02, 0x01, 0x00};
    private static final int SHORT_LENGTH = 0x7F;

    private PemPrivateKeyParser() {}

    /** Decrypts a key. */
    static PemBlock decrypted(PemBlock block, char[] password) throws GeneralSecurityException, IOException {
        if (Pbes2KeyDecrypter.isPbes2(block.content())) {
            return new PemBlock("PRIVATE KEY", Pbes2KeyDecrypter.decrypt(block.content(), password));
        }
        EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(block.content());
        String algorithm = info.getAlgName();
        SecretKey key = SecretKeyFactory.getInstance(algorithm).generateSecret(new PBEKeySpec(password));
        Cipher cipher = Cipher.getInstance(algorithm);
        cipher.init(Cipher.DECRYPT_MODE, key, info.getAlgParameters());
        return new PemBlock("PRIVATE KEY", info.getKeySpec(cipher).getEncoded());
    }

    /** The private key if it matches this public key, otherwise null. */
    static PrivateKey of(PemBlock block, PublicKey publicKey) throws GeneralSecurityException {
        byte[] encoded = block.type().equals("PRIVATE KEY") ? block.content() : wrapped(block.content(), publicKey);
        try {
            PrivateKey key =
                    KeyFactory.getInstance(publicKey.getAlgorithm()).generatePrivate(new PKCS8EncodedKeySpec(encoded));
            return belongs(key, publicKey) ? key : null;
        } catch (InvalidKeySpecException e) {
            // It is a key of another algorithm.
            return null;
        }
    }

    /**
     * PKCS #8 has the older forms within it, and before them the algorithm; that is what the public key begins with,
     * too:
     *
     * <pre>
     * public:  sequence { algorithm, bits }
     * PKCS #8: sequence { 0, algorithm, octets { older form } }
     * </pre>
     */
    private static byte[] wrapped(byte[] older, PublicKey publicKey) {
        byte[] encoded = publicKey.getEncoded();
        int start = encoded[1] < 0 ? 2 + (encoded[1] & SHORT_LENGTH) : 2;
        byte[] algorithm = Arrays.copyOfRange(encoded, start, start + 2 + encoded[start + 1]);
        return der(SEQUENCE, VERSION_0, algorithm, der(OCTETS, older));
    }

    private static byte[] der(byte tag, byte[]... parts) {
        int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        // The length as short as it can be; two bytes are enough for every key.
        if (length > 0xFF) {
            out.write(0x82);
            out.write(length >> Byte.SIZE);
        } else if (length > SHORT_LENGTH) {
            out.write(0x81);
        }
        out.write(length);
        for (byte[] part : parts) {
            out.writeBytes(part);
        }
        return out.toByteArray();
    }

    private static boolean belongs(PrivateKey key, PublicKey publicKey) throws GeneralSecurityException {
        String algorithm = switch (key.getAlgorithm()) {
            case "RSA" -> "SHA256withRSA";
            case "EC" -> "SHA256withECDSA";
            default -> key.getAlgorithm();
        };
        byte[] sample = publicKey.getEncoded();
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update(sample);
        byte[] signed = signature.sign();
        signature.initVerify(publicKey);
        signature.update(sample);
        return signature.verify(signed);
    }
}
