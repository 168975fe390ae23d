package io.epona.system.simulation;

import io.epona.broker.users.PermissionRules;
import io.epona.broker.users.Users;
import io.epona.broker.users.UsersFile;
import io.epona.jms.EponaConnectionFactory;
import io.epona.jms.EponaXAConnectionFactory;
import io.epona.jms.link.Credentials;
import io.epona.testing.production.Login;
import io.epona.testing.production.ProductionConditions;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The users and permissions of a scenario, and how its clients log in. */
public enum Accounts {
    /** A broker without users. */
    NONE,
    /** Anonymous clients that may do everything except for {@link #DENIED}. */
    ANONYMOUS,
    /** Those of {@link ProductionConditions}, and {@link #DENIED}. */
    LOGINS;

    private static final String DENIED = "deny * send queue://denied\n";
    private static final String REVOKED = "deny * send queue://revocable\n";
    private static final String EVERYTHING = """
            allow * send,receive,browse,create queue://# topic://#
            allow * administer broker queue://# topic://#
            """;

    /** Shared by all trials, since each instance derives its keys once, which is slow. */
    private static final Map<Login, Credentials> CREDENTIALS = allCredentials();

    private static Map<Login, Credentials> allCredentials() {
        Map<Login, Credentials> all = new EnumMap<>(Login.class);
        try {
            for (Login login : Login.values()) {
                all.put(login, Credentials.of(login.user(), Login.PASSWORD));
            }
        } catch (JMSException e) {
            throw new IllegalStateException("invalid test user", e);
        }
        return all;
    }

    /** @param isRevoked whether sends to {@link Target#REVOCABLE} are denied, too */
    Users users(boolean isRevoked) {
        String denials = DENIED + (isRevoked ? REVOKED : "");
        try {
            return switch (this) {
                case NONE -> Users.none();
                case ANONYMOUS -> Users.of(List.of(), true, parse(denials + EVERYTHING));
                case LOGINS ->
                    Users.of(
                            UsersFile.read(ProductionConditions.usersFile()),
                            false,
                            parse(denials + Files.readString(ProductionConditions.permissionsFile())));
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static PermissionRules parse(String rules) throws IOException {
        Path file = Files.createTempFile("epona-", "-rights.txt");
        try {
            return PermissionRules.read(Files.writeString(file, rules));
        } finally {
            Files.delete(file);
        }
    }

    Credentials credentials(Login login) {
        return this == LOGINS ? CREDENTIALS.get(login) : Credentials.ANONYMOUS;
    }

    EponaConnectionFactory factory(String uri, Login login) {
        return new EponaConnectionFactory(uri, user(login), Login.PASSWORD);
    }

    EponaXAConnectionFactory xaFactory(String uri, Login login) {
        return new EponaXAConnectionFactory(uri, user(login), Login.PASSWORD);
    }

    /** Returns null if clients are anonymous. */
    String user(Login login) {
        return this == LOGINS ? login.user() : null;
    }
}
