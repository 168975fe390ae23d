package io.epona.broker.site;

/** Shipping cannot go on for now. Both logs are as they were at their last mark. */
final class SiteProblemException extends Exception {
    private static final long serialVersionUID = 1;

    private final SiteProblem.Kind kind;

    SiteProblemException(SiteProblem.Kind kind, String detail) {
        super(detail, null, false, false);
        this.kind = kind;
    }

    SiteProblem problem() {
        return kind.with(getMessage());
    }
}
