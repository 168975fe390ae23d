package io.epona.broker.access;

import io.epona.broker.agent.RefusedException;
import io.epona.broker.users.Users;
import io.epona.protocol.ErrorCode;
import java.util.function.Consumer;

/** Holds the current users and permissions, and the backoff for failed logins. Event loop only. */
public final class Access {
    private final FailureBrake brake;
    private Users users;
    /** Null if the broker has no users file. */
    private Consumer<Consumer<String>> reloader;

    public Access(Users users, FailureBrake brake) {
        this.users = users;
        this.brake = brake;
    }

    /** Whether permission rules are configured. */
    public boolean hasRights() {
        return users.hasRights();
    }

    public Users users() {
        return users;
    }

    public FailureBrake brake() {
        return brake;
    }

    /** Replaces the users and permissions. */
    public void change(Users newUsers) {
        users = newUsers;
    }

    /** Sets the function that reloads users and permissions. */
    public void reloadBy(Consumer<Consumer<String>> newReloader) {
        reloader = newReloader;
    }

    /**
     * Starts a reload of users and permissions.
     *
     * @param onEnd called on any thread, with null on success and otherwise the error text
     */
    public void reload(Consumer<String> onEnd) throws RefusedException {
        if (reloader == null) {
            throw new RefusedException(ErrorCode.ILLEGAL_STATE, "nothing to reload: broker has no users file");
        }
        reloader.accept(onEnd);
    }
}
