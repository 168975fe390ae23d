package io.epona.jms.link;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.epona.protocol.EponaUri;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

class BrokerUriAndCredentialsTest {
    private static BrokerUriAndCredentials target(String user, SSLContext context) throws Exception {
        return new BrokerUriAndCredentials(
                EponaUri.parse("epona+tls://localhost").withSslContext(context), Credentials.of(user, null));
    }

    @Test
    void shouldTakeDifferentSslContextsForDifferentUsersUnlessANameIsGiven() throws Exception {
        SSLContext one = SSLContext.getInstance("TLS");
        SSLContext other = SSLContext.getInstance("TLS");

        assertTrue(target(null, one).isSameUser(target(null, one)));
        assertFalse(target(null, one).isSameUser(target(null, other)));
        assertTrue(target("shop", one).isSameUser(target("shop", other)));
    }
}
