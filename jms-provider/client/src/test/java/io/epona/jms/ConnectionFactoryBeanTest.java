package io.epona.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import java.beans.Introspector;
import java.beans.PropertyDescriptor;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import javax.naming.Reference;
import javax.naming.Referenceable;
import javax.naming.spi.NamingManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The connection factories as JavaBeans. */
class ConnectionFactoryBeanTest {
    /** Serialized by the first build, for {@code epona://a:1?clientId=me}. */
    private static final String RELEASED =
            "rO0ABXNyACNpby5lcG9uYS5qbXMuRXBvbmFDb25uZWN0aW9uRmFjdG9yeQAAAAAAAAABAgABTAADdXJpdAASTGphdmEvbGFu"
                    + "Zy9TdHJpbmc7eHB0ABdlcG9uYTovL2E6MT9jbGllbnRJZD1tZQ==";

    private static final String RELEASED_XA =
            "rO0ABXNyACVpby5lcG9uYS5qbXMuRXBvbmFYQUNvbm5lY3Rpb25GYWN0b3J5AAAAAAAAAAECAAFMAAVwbGFpbnQAJUxpby9l"
                    + "cG9uYS9qbXMvRXBvbmFDb25uZWN0aW9uRmFjdG9yeTt4cHNyACNpby5lcG9uYS5qbXMuRXBvbmFDb25uZWN0aW9uRmFjdG9y"
                    + "eQAAAAAAAAABAgABTAADdXJpdAASTGphdmEvbGFuZy9TdHJpbmc7eHB0ABdlcG9uYTovL2E6MT9jbGllbnRJZD1tZQ==";

    static List<ConnectionFactoryBean> factories() {
        return List.of(new EponaConnectionFactory(), new EponaXAConnectionFactory());
    }

    private static PropertyDescriptor property(Object bean, String name) throws Exception {
        return Stream.of(Introspector.getBeanInfo(bean.getClass()).getPropertyDescriptors())
                .filter(property -> property.getName().equals(name))
                .findAny()
                .orElseThrow();
    }

    private static ConnectionFactoryBean deserialize(byte[] bytes) throws Exception {
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes))) {
            return (ConnectionFactoryBean) in.readObject();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "uri, url",
        "brokerURL, url",
        "brokerUrl, url",
        "user, userName",
        "username, userName",
        "clientID, clientId"
    })
    void shouldSetAPropertyThroughItsAlias(String alias, String name) throws Exception {
        for (ConnectionFactoryBean factory : factories()) {
            property(factory, alias).getWriteMethod().invoke(factory, "epona://other");

            assertEquals(
                    "epona://other", property(factory, name).getReadMethod().invoke(factory));
            assertEquals(
                    "epona://other", property(factory, alias).getReadMethod().invoke(factory));
        }
    }

    @ParameterizedTest
    @MethodSource("factories")
    void shouldKeepItsUrlWhenANewOneIsRejected(ConnectionFactoryBean factory) {
        factory.setUrl("epona://a");

        assertThrows(IllegalArgumentException.class, () -> factory.setUrl("tcp://b:61616"));
        assertThrows(IllegalArgumentException.class, () -> factory.setUrl(null));

        assertEquals("epona://a", factory.getUrl());
    }

    @ParameterizedTest
    @MethodSource("factories")
    void shouldStoreUrlAndClientIdButNoCredentials(ConnectionFactoryBean factory) throws Exception {
        factory.setUrl("epona+tls://a");
        factory.setClientId("me");
        factory.setUserName("alice");
        factory.setPassword("secret");
        factory.setSslContext(SSLContext.getDefault());
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(factory);
        }
        Reference reference = ((Referenceable) factory).getReference();

        for (ConnectionFactoryBean copy : List.of(deserialize(bytes.toByteArray()), (ConnectionFactoryBean)
                NamingManager.getObjectInstance(reference, null, null, null))) {
            assertEquals(factory.getClass(), copy.getClass());
            assertEquals("epona+tls://a", copy.getUrl());
            assertEquals("me", copy.getClientId());
            assertNull(copy.getUserName());
        }
        assertFalse((bytes.toString(StandardCharsets.ISO_8859_1) + reference + factory).contains("secret"));
    }

    @Test
    void shouldDeserializeTheFactoriesOfTheFirstRelease() throws Exception {
        for (String serialized : List.of(RELEASED, RELEASED_XA)) {
            ConnectionFactoryBean factory = deserialize(Base64.getDecoder().decode(serialized));

            assertEquals("epona://a:1?clientId=me", factory.getUrl());
            assertNull(factory.getClientId());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "epona://127.0.0.1, start the URI with epona+tls://",
        "epona+tls://127.0.0.1?tlsTrust=ca.pem, option=tlsTrust"
    })
    void shouldRejectAnSslContextThatWouldBeIgnored(String url, String remedy) throws Exception {
        for (ConnectionFactoryBean factory : factories()) {
            factory.setSslContext(SSLContext.getDefault());
            factory.setUrl(url);

            JMSException e = assertThrows(JMSException.class, ((ConnectionFactory) factory)::createConnection);

            assertEquals("EPONA-1014", e.getErrorCode());
            assertTrue(e.getMessage().contains(remedy), e.getMessage());
        }
    }
}
