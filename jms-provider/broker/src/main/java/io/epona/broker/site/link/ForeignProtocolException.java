package io.epona.broker.site.link;

import java.net.ProtocolException;

/** The peer does not speak the site link's protocol. */
final class ForeignProtocolException extends ProtocolException {
    private static final long serialVersionUID = 1;

    ForeignProtocolException(String message) {
        super(message);
    }
}
