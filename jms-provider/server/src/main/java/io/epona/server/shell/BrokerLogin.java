package io.epona.server.shell;

import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.UriOption;
import io.epona.protocol.UriText;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;

/**
 * A broker's URL and the credentials for it, for a command that connects more than once but may prompt only once.
 *
 * @param user null to connect anonymously
 */
public record BrokerLogin(EponaUri uri, String url, String user, String password) {
    /** @throws CommandFailedException if the URL is invalid */
    public static BrokerLogin of(String url, String user, String password) throws CommandFailedException {
        try {
            return new BrokerLogin(EponaUri.parse(UriOption.forTool(url)), url, user, password);
        } catch (IllegalArgumentException e) {
            throw new CommandFailedException(
                    CliExitCode.USAGE, ErrorCode.INVALID_URI.label() + " " + CommandErrorReporter.cause(e), e);
        }
    }

    /** The caller closes it. */
    public EponaAdmin connectAdmin() throws JMSException {
        return EponaAdmin.connect(url, user, password);
    }

    /** The caller closes it. */
    public Connection connect() throws JMSException {
        return connect(url, user, password);
    }

    /**
     * Opens a connection for a tool, on which the broker never replaces a durable subscription, and which fails after
     * the resume timeout. The caller closes it.
     */
    public static Connection connect(String url, String user, String password) throws JMSException {
        // An operator must be able to name any destination that exists.
        String lenient = UriText.FOREIGN_SYNTAX.defaultIn(url, "warn");
        return new EponaConnectionFactory(UriOption.forTool(withOptionOff(lenient, UriOption.REPLACE_SUBSCRIPTIONS)))
                .createConnection(user, password);
    }

    static String withOptionOff(String url, UriOption option) {
        return url + (url.contains("?") ? "&" : "?") + option.key() + "=0";
    }

    /** Omits the password, and the URL, which may have one too. */
    @Override
    public String toString() {
        return "user=" + user;
    }
}
