package io.epona.testing.driver;

/**
 * What the broker answered.
 *
 * @param count how many messages the request affected, where it says so
 * @param error why it was rejected; null if it was accepted
 */
public record Result(long count, String error) {
    public static final Result ACCEPTED = new Result(0, null);

    public static Result rejected(String error) {
        return new Result(0, error);
    }

    public boolean isAccepted() {
        return error == null;
    }
}
