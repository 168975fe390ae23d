package io.epona.broker.settings;

import io.epona.protocol.EponaUri;
import io.epona.protocol.LoginMechanism;
import io.epona.protocol.tls.ClientTls;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * How to connect to a site.
 *
 * @param addresses the site ports of its nodes
 * @param tls null without TLS
 * @param user null to log in with the client certificate, or anonymously
 * @param password null without a user
 */
public record SiteEndpoint(
        List<EponaUri.Host> addresses, ClientTls tls, LoginMechanism mechanism, String user, PasswordSource password) {
    public static final int DEFAULT_PORT = 7666;

    /** Supplies the password. It is read at each login, so that it can change without a restart. */
    @FunctionalInterface
    public interface PasswordSource {
        /** May block. */
        String read() throws IOException;
    }

    /** @throws IllegalArgumentException without an address, or for a login that cannot work */
    public SiteEndpoint {
        addresses = List.copyOf(addresses);
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("a site needs an address");
        } else if (user != null && password == null) {
            throw new IllegalArgumentException("a user needs a password: user=" + user);
        } else if (mechanism != LoginMechanism.SCRAM && tls == null) {
            throw new IllegalArgumentException("directory login requires TLS");
        }
    }

    /**
     * An endpoint without TLS and login.
     *
     * @param addresses such as {@code host0:7666,host1}
     * @throws IllegalArgumentException if that is no such list
     */
    public static SiteEndpoint of(String addresses) {
        List<EponaUri.Host> hosts = new ArrayList<>();
        for (String address : addresses.strip().split("\\s*,\\s*", -1)) {
            if (!address.matches("(\\[[\\w:.%]+]|[\\w.-]+)(:\\d+)?")) {
                throw new IllegalArgumentException(
                        "a site's addresses must be HOST:PORT[,HOST:PORT]: address=" + address);
            }
            String port = address.matches(".*:\\d+") ? "" : ":" + DEFAULT_PORT;
            hosts.addAll(EponaUri.parse("epona://" + address + port).hosts());
        }
        return new SiteEndpoint(hosts, null, LoginMechanism.SCRAM, null, null);
    }

    /** Returns a copy that connects with TLS; null for none. */
    public SiteEndpoint withTls(ClientTls newTls) {
        return new SiteEndpoint(addresses, newTls, mechanism, user, password);
    }

    /** Returns a copy that logs in as this user. */
    public SiteEndpoint withLogin(String newUser, PasswordSource newPassword) {
        return new SiteEndpoint(addresses, tls, mechanism, newUser, newPassword);
    }

    /** Returns an address as {@link #of} reads it. */
    public static String format(EponaUri.Host address) {
        return (address.name().contains(":") ? "[" + address.name() + "]" : address.name()) + ":" + address.port();
    }

    /** Returns only the addresses. */
    @Override
    public String toString() {
        return addresses.stream().map(SiteEndpoint::format).collect(Collectors.joining(","));
    }
}
