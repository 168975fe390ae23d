package io.epona.spring;

/** A configuration mistake that fails startup. {@link SetupFailureAnalyzer} prints it without a stack trace. */
final class SetupException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String problem;
    private final String remedy;

    SetupException(String problem, String remedy) {
        this(problem, remedy, null);
    }

    SetupException(String problem, String remedy, Throwable cause) {
        super(problem + ". " + remedy, cause);
        this.problem = problem;
        this.remedy = remedy;
    }

    String problem() {
        return problem;
    }

    String remedy() {
        return remedy;
    }
}
