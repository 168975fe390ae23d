package io.epona.testing.driver;

/**
 * The broker's response to a request.
 *
 * @param count the number of messages affected, if the broker reports it
 * @param error the reason for a rejection; null if the request was accepted
 */
public record ModelTestBrokerResponse(long count, String error) {
    public static final ModelTestBrokerResponse ACCEPTED = new ModelTestBrokerResponse(0, null);

    public static ModelTestBrokerResponse rejected(String error) {
        return new ModelTestBrokerResponse(0, error);
    }

    public boolean isAccepted() {
        return error == null;
    }
}
