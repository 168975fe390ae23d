package io.epona.amqp.frame;

import io.epona.gateway.core.CoreError;
import io.epona.protocol.ErrorCode;
import java.util.Map;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.transactions.TransactionErrors;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.ConnectionError;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.LinkError;

/** Translates Epona's errors into AMQP's conditions. */
public final class AmqpErrors {
    /** So much fits into the smallest frame that a client may ask for, if it is ASCII. */
    private static final int MAX_DESCRIPTION_LENGTH = 360;

    private AmqpErrors() {}

    /** Returns null for null. */
    public static ErrorCondition of(CoreError error) {
        if (error == null) {
            return null;
        } else if (error.code() == ErrorCode.CLIENT_ID_IN_USE) {
            return new ErrorCondition(
                    AmqpError.INVALID_FIELD,
                    shorten(error.describe()),
                    Map.of(Symbol.valueOf("invalid-field"), Symbol.valueOf("container-id")));
        }
        return of(condition(error.code()), error);
    }

    /** The same with a more specific condition. */
    public static ErrorCondition of(Symbol condition, CoreError error) {
        return new ErrorCondition(condition, shorten(error.describe()));
    }

    private static String shorten(String text) {
        return text.codePointCount(0, text.length()) <= MAX_DESCRIPTION_LENGTH
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_DESCRIPTION_LENGTH)) + "...";
    }

    private static Symbol condition(ErrorCode code) {
        return switch (code) {
            case AUTHENTICATION_FAILED, AUTHENTICATION_REQUIRED, NOT_AUTHORIZED, FORGED_SENDER ->
                AmqpError.UNAUTHORIZED_ACCESS;
            case INVALID_DESTINATION, NO_SUCH_DESTINATION, NO_SUCH_SUBSCRIPTION -> AmqpError.NOT_FOUND;
            case DESTINATION_DELETED -> AmqpError.RESOURCE_DELETED;
            case SUBSCRIPTION_IN_USE, DESTINATION_IN_USE -> AmqpError.RESOURCE_LOCKED;
            case INVALID_SELECTOR, INVALID_PROPERTY, CLIENT_ID_REQUIRED -> AmqpError.INVALID_FIELD;
            case SUBSCRIPTION_MISMATCH, WRONG_SHARD -> AmqpError.PRECONDITION_FAILED;
            case INVALID_MESSAGE, MALFORMED_FRAME -> AmqpError.DECODE_ERROR;
            case MESSAGE_TOO_LONG -> LinkError.MESSAGE_SIZE_EXCEEDED;
            case RESOURCES_EXHAUSTED,
                    QUOTA_EXCEEDED,
                    SEND_TIMED_OUT,
                    TOO_MANY_CONNECTIONS,
                    TRANSACTION_TOO_LARGE,
                    PEER_SILENT,
                    HANDSHAKE_TIMEOUT -> AmqpError.RESOURCE_LIMIT_EXCEEDED;
            case TRANSACTION_ROLLED_BACK, TAKEN_BY_OTHERS -> TransactionErrors.TRANSACTION_ROLLBACK;
            case BROKER_CLOSING, JOURNAL_FAILED, CLOSED_BY_ADMINISTRATOR, CONSUMER_TIMED_OUT, DIRECTORY_UNAVAILABLE ->
                ConnectionError.CONNECTION_FORCED;
            case NOT_SUPPORTED -> AmqpError.NOT_IMPLEMENTED;
            case PROTOCOL_VIOLATION, ILLEGAL_STATE, TLS_FAILED -> AmqpError.NOT_ALLOWED;
            default -> AmqpError.INTERNAL_ERROR;
        };
    }
}
