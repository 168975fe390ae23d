package io.epona.directory;

import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPConnectionOptions;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPURL;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.extensions.StartTLSExtendedRequest;
import com.unboundid.util.ssl.HostNameSSLSocketVerifier;
import io.epona.broker.users.LoginRefusedException;
import io.epona.broker.users.UserDirectory.Account;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.SocketFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;

/**
 * The replicas of an LDAP directory. Each lookup gets a TLS connection of its own, so none is ever left bound as a
 * user. Thread-safe.
 */
final class LdapServers {
    private static final int MAX_RESPONSE_LENGTH = 1024 * 1024;

    private final List<LDAPURL> urls = new ArrayList<>();
    private final Truststore trust;
    private final LDAPConnectionOptions options = new LDAPConnectionOptions();

    /** The server that responded last, so that not every lookup waits for one that is down. */
    private volatile int preferred;

    /** The requests of one login. */
    interface Lookup {
        Account on(LDAPConnection connection) throws LDAPException, LoginRefusedException, IOException;
    }

    /** @param list URLs, separated by commas or spaces */
    LdapServers(String list, Truststore trust, Duration timeout) throws LDAPException {
        for (String url : list.strip().split("[,\\s]+")) {
            if (!url.matches("ldaps?://[^/?@]+/?")) {
                throw new IllegalArgumentException("LDAP URL must be ldaps://host:port or ldap://host:port");
            }
            urls.add(new LDAPURL(url));
        }
        this.trust = trust;
        options.setUseSynchronousMode(true);
        options.setConnectTimeoutMillis(Math.toIntExact(timeout.toMillis()));
        options.setResponseTimeoutMillis(timeout.toMillis());
        options.setMaxMessageSize(MAX_RESPONSE_LENGTH);
        // A referral would take the password to a server that nobody has configured.
        options.setFollowReferrals(false);
        options.setSSLSocketVerifier(new HostNameSSLSocketVerifier(true, false));
    }

    /** Blocks until a server has decided, or all have failed. */
    Account run(Lookup lookup) throws LoginRefusedException, IOException {
        SSLSocketFactory sockets = trust.sockets();
        List<String> failures = new ArrayList<>();
        int first = preferred;
        for (int i = 0; i < urls.size(); i++) {
            int index = (first + i) % urls.size();
            LDAPURL url = urls.get(index);
            boolean usesStartTls = url.getScheme().equals("ldap");
            SocketFactory factory = new ReadTimeoutSocketFactory(
                    usesStartTls ? SocketFactory.getDefault() : sockets, options.getConnectTimeoutMillis());
            try (LDAPConnection connection = new LDAPConnection(factory, options, url.getHost(), url.getPort())) {
                if (usesStartTls) {
                    startTls(connection, sockets);
                }
                Account account = lookup.on(connection);
                preferred = index;
                return account;
            } catch (LDAPException e) {
                failures.add(url + " (" + e.getResultCode().getName() + ": " + rootCause(e) + ")");
            }
        }
        throw new IOException("LDAP lookup failed: tried=" + String.join(", ", failures));
    }

    private static void startTls(LDAPConnection connection, SSLSocketFactory sockets) throws LDAPException {
        ResultCode result = connection
                .processExtendedOperation(new StartTLSExtendedRequest(sockets))
                .getResultCode();
        if (!result.equals(ResultCode.SUCCESS)) {
            throw new LDAPException(result, "server refuses StartTLS");
        }
    }

    /** The library's own messages nest those of their causes, with stack traces. */
    private static String rootCause(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null && !(cause instanceof SSLException)) {
            cause = cause.getCause();
        }
        return cause.getMessage();
    }
}
