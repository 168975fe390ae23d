package io.epona.protocol;

/**
 * Every error that a user can encounter, with a number that is stable across versions. The manual's page "errors" lists
 * each one with its remedy.
 */
public enum ErrorCode {
    /** A frame could not be decoded. */
    MALFORMED_FRAME(1001),
    /** The two sides have no protocol version in common. */
    UNSUPPORTED_VERSION(1002),
    /** A frame is longer than the limit in force. */
    FRAME_TOO_LONG(1003),
    /** A connection sent no complete {@code Hello} in time. */
    HANDSHAKE_TIMEOUT(1004),
    /** The peer does not speak the Epona protocol. */
    NOT_EPONA(1005),
    /** The broker has reached its connection limit. */
    TOO_MANY_CONNECTIONS(1006),
    /** Another connection has this JMS client id. */
    CLIENT_ID_IN_USE(1007),
    /** The same client has reconnected on another socket. */
    TAKEN_OVER(1008),
    /** Nothing was received for three heartbeats, or for some seconds while a call waited. */
    PEER_SILENT(1009),
    /** The broker is being stopped. */
    BROKER_CLOSING(1010),
    /** A producer sent more than its credit. */
    CREDIT_EXCEEDED(1011),
    /** The broker's journal failed; nothing more can be confirmed. */
    JOURNAL_FAILED(1012),
    /** The client could not connect or reconnect in time. */
    CONNECT_FAILED(1013),
    /** The connection URI or an option in it is wrong. */
    INVALID_URI(1014),
    /** A frame arrived that is not valid in the connection's state. */
    PROTOCOL_VIOLATION(1015),
    /** The TLS handshake failed, or a certificate was rejected. */
    TLS_FAILED(1016),
    /** An administrator has closed the connection. */
    CLOSED_BY_ADMINISTRATOR(1017),
    /** A message failed its checksum on arrival. */
    DAMAGED_IN_TRANSIT(1018),
    /** A broker is not the shard that the client's map names, or no longer accepts a message's key. */
    WRONG_SHARD(1019),
    /** An operation needs all shards, and one is unreachable. */
    SHARD_UNAVAILABLE(1020),
    /** The broker cannot ask its LDAP server or token issuer about a login now. */
    DIRECTORY_UNAVAILABLE(1021),
    /** A message's {@code JMSXUserID} is not the authenticated user. */
    FORGED_SENDER(1026),
    /** The client has seen a site with a higher epoch than this broker's. */
    SITE_SUPERSEDED(1030),
    /** The client ran out of memory or threads, or its own code threw an exception. */
    CLIENT_FAILED(1031),

    /** The name or kind of a destination is not acceptable. */
    INVALID_DESTINATION(2001),
    /** The message is longer than the broker accepts. */
    MESSAGE_TOO_LONG(2002),
    /** A send waited for credit or a confirmation until its deadline. */
    SEND_TIMED_OUT(2003),
    /** The broker has no room for the message. */
    RESOURCES_EXHAUSTED(2004),
    /** The destination has consumers, messages or subscriptions. */
    DESTINATION_IN_USE(2005),
    /** There is no queue or topic of this name. */
    NO_SUCH_DESTINATION(2007),
    /** The queue or topic was deleted by an administrator. */
    DESTINATION_DELETED(2009),
    /** A destination property is unknown, or its value is invalid. */
    INVALID_PROPERTY(2010),
    /** The user has as many connections, consumers or destinations as a quota allows. */
    QUOTA_EXCEEDED(2011),

    /** The durable subscription has an active consumer. */
    SUBSCRIPTION_IN_USE(3001),
    /** There is no durable subscription of this name. */
    NO_SUCH_SUBSCRIPTION(3002),
    /** A durable subscription needs a client id. */
    CLIENT_ID_REQUIRED(3003),
    /** A message selector is invalid. */
    INVALID_SELECTOR(3004),
    /** A shared and an unshared durable subscription cannot have the same name. */
    SUBSCRIPTION_MISMATCH(3005),
    /** The broker has closed a connection or an AMQP link, because a consumer exceeded the acknowledgement timeout. */
    CONSUMER_TIMED_OUT(3006),
    /** A non-durable subscription was lost and created again, so its consumer may have missed messages. */
    SUBSCRIPTION_INTERRUPTED(3007),

    /** The transaction was rolled back. */
    TRANSACTION_ROLLED_BACK(4001),
    /** The transaction holds more than the broker keeps in memory for one. */
    TRANSACTION_TOO_LARGE(4002),
    /** The outcome of a commit could not be learned before the deadline. */
    OUTCOME_UNKNOWN(4003),
    /** The transaction is ended by a transaction manager, not by the application. */
    TRANSACTION_IN_PROGRESS(4004),
    /** A message to be acknowledged has gone to another consumer, or was deleted. */
    TAKEN_BY_OTHERS(4005),
    /** A message was not acknowledged within the acknowledgement timeout, and has been requeued. */
    ACK_TIMED_OUT(4006),
    /** A standby site was promoted by force, and may lack work that was confirmed. */
    WORK_MAY_BE_LOST(4007),

    /** This part of the API is not supported. */
    NOT_SUPPORTED(5001),
    /** The object has been closed. */
    CLOSED(5002),
    /** The call is not allowed in this state. */
    ILLEGAL_STATE(5003),
    /** The message is in a state or format that does not allow this. */
    INVALID_MESSAGE(5004),
    /** The waiting thread was interrupted. */
    INTERRUPTED(5005),
    /** A bug in the broker failed a request before it had changed anything. */
    INTERNAL_ERROR(5006),
    /** A backup has met a damaged record in the journal of a single broker. */
    SEGMENT_DAMAGED(5007),

    /** The user does not exist, or the password is wrong. */
    AUTHENTICATION_FAILED(6001),
    /** The broker does not accept anonymous clients. */
    AUTHENTICATION_REQUIRED(6002),
    /** The user lacks the permission. */
    NOT_AUTHORIZED(6003);

    private static final ErrorCode[] CODES = values();

    private final int number;

    ErrorCode(int number) {
        this.number = number;
    }

    /** The number that travels in frames. */
    public int number() {
        return number;
    }

    /** The form that users see: {@code EPONA-1001}. */
    public String label() {
        return "EPONA-" + number;
    }

    /**
     * The code with this number; {@link #PROTOCOL_VIOLATION} if a newer peer sent one that this build does not know.
     */
    public static ErrorCode of(int number) {
        for (ErrorCode code : CODES) {
            if (code.number == number) {
                return code;
            }
        }
        return PROTOCOL_VIOLATION;
    }
}
