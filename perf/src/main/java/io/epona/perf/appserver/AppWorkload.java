package io.epona.perf.appserver;

import java.util.Locale;

/**
 * One row of the benchmark.
 *
 * @param sessions the bean's sessions, or the servlet's concurrent requests
 */
public record AppWorkload(Kind kind, int sessions) {
    /** The default of both adapters, for which WildFly's connection pools are large enough. */
    public static final int MAX_SESSIONS = 15;

    /** The part of the application that processes the messages. */
    public enum Kind {
        REPLY,
        DATABASE,
        SERVLET
    }

    /** The name in results. A bean and its queue have the same one. */
    String id() {
        return kind.name().toLowerCase(Locale.ROOT) + "-" + sessions;
    }

    boolean hasBean() {
        return kind != Kind.SERVLET;
    }

    String description() {
        return switch (kind) {
            case REPLY -> "bean that replies";
            case DATABASE -> "bean and database";
            case SERVLET -> "servlet that sends";
        };
    }
}
