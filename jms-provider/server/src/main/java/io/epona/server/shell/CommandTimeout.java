package io.epona.server.shell;

import io.epona.protocol.EponaUri;
import io.epona.protocol.UriOption;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;

/**
 * The connect timeout of commands, which are needed most when a machine is busy. It is longer than the client's only
 * for a single broker. With several addresses, or an unknown name, the client would also retry a refusal for that long.
 */
final class CommandTimeout {
    private static final int CONNECT_TIMEOUT_MS = 15_000;

    private CommandTimeout() {}

    /** Returns the URL with the timeout, unless it has its own. Blocks while it resolves the host. */
    static String applyTo(String url) {
        try {
            return isSingleBroker(EponaUri.parse(url))
                    ? UriOption.CONNECT_TIMEOUT_MS.setDefaultIn(url, CONNECT_TIMEOUT_MS)
                    : url;
        } catch (IllegalArgumentException | UnknownHostException _) {
            // The attempt to connect reports it.
            return url;
        }
    }

    /** A single broker may have an address of each IP version. */
    private static boolean isSingleBroker(EponaUri uri) throws UnknownHostException {
        if (uri.hosts().size() != 1) {
            return false;
        }
        InetAddress[] addresses =
                InetAddress.getAllByName(uri.hosts().getFirst().name());
        return Arrays.stream(addresses).map(Object::getClass).distinct().count() == addresses.length;
    }
}
