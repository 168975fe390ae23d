package io.epona.broker.security.reload;

import io.epona.broker.users.DirectoryAuthenticator;
import io.epona.broker.users.PermissionRules;
import io.epona.broker.users.QuotaRules;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.broker.users.UsersFile;
import io.epona.logging.AsyncLogger;
import io.epona.logging.FileErrors;
import io.epona.protocol.text.TextLineReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The users file, the permissions file and the quota file of a broker. Any thread.
 *
 * @param rights null if there is no permissions file
 * @param quotas null if there is no quota file
 * @param directory null if the users file has all users
 */
public record UserAndPermissionFiles(
        Path users,
        Path rights,
        Path quotas,
        boolean isAnonymousAllowed,
        DirectoryAuthenticator directory,
        boolean verifiesSenders) {
    private static final AsyncLogger LOGGER = AsyncLogger.of(UserAndPermissionFiles.class);

    /**
     * Empty if the broker has no users file.
     *
     * @throws IllegalArgumentException if other settings need one
     */
    public static Optional<UserAndPermissionFiles> of(
            Optional<Path> users,
            Path rights,
            Path quotas,
            Optional<Boolean> anonymous,
            DirectoryAuthenticator directory,
            boolean verifiesSenders) {
        if (users.isEmpty() && anonymous.equals(Optional.of(false))) {
            throw new IllegalArgumentException("no client could connect: anonymous=false and no users file");
        } else if (users.isEmpty() && rights != null) {
            throw new IllegalArgumentException("a permissions file requires a users file: rights=" + rights);
        } else if (users.isEmpty() && quotas != null) {
            throw new IllegalArgumentException("a quota file requires a users file: quotas=" + quotas);
        } else if (users.isEmpty() && directory != null) {
            throw new IllegalArgumentException("directory logins require a users file, which may be empty");
        } else if (users.isEmpty() && verifiesSenders) {
            throw new IllegalArgumentException("no sender could be verified: verifySender=true and no users file");
        }
        return users.map(file ->
                new UserAndPermissionFiles(file, rights, quotas, anonymous.orElse(false), directory, verifiesSenders));
    }

    /** Returns a value that changes when a file is modified, replaced, deleted or made readable. */
    List<Object> stamp() {
        List<Object> stamp = new ArrayList<>();
        for (Path file :
                Stream.of(users, rights, quotas).filter(Objects::nonNull).toList()) {
            try {
                BasicFileAttributes about = Files.readAttributes(file, BasicFileAttributes.class);
                stamp.addAll(List.of(
                        about.lastModifiedTime(),
                        about.size(),
                        String.valueOf(about.fileKey()),
                        Files.isReadable(file)));
            } catch (IOException e) {
                stamp.add(e.getClass());
            }
        }
        return stamp;
    }

    /**
     * @param former what is in force; {@link Users#none} at startup
     * @throws IllegalArgumentException if a file is unreadable, invalid or truncated; the message names the file and
     *     line
     */
    Users read(Users former) {
        try {
            List<User> all = UsersFile.read(users);
            if (all.isEmpty()) {
                rejectTruncation(users, !former.all().isEmpty());
            }
            if (all.isEmpty() && directory == null) {
                LOGGER.warn("users file has no users, so nobody can log in: file={}", users);
            }
            if (UsersFile.isReadableByOthers(users)) {
                LOGGER.warn("users file is world-readable, which allows password guessing: file={}", users);
            }
            return Users.of(all, isAnonymousAllowed, rights == null ? null : rightsOf(all, former))
                    .withQuotas(quotas == null ? null : quotasOf(all, former))
                    .with(directory)
                    .withVerifiedSenders(verifiesSenders);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "users file cannot be read: file=" + users + " cause=" + FileErrors.describe(e), e);
        }
    }

    /** A blank file is what a failed copy, a redirection or a full disk leaves, and would lock all clients out. */
    private static void rejectTruncation(Path file, boolean hadEntries) throws IOException {
        if (hadEntries && TextLineReader.all(file).stream().allMatch(String::isBlank)) {
            throw new IllegalArgumentException(
                    "file has become empty; if that is intended, put a # comment line into it: file=" + file);
        }
    }

    private PermissionRules rightsOf(List<User> all, Users former) {
        try {
            PermissionRules read = PermissionRules.read(rights);
            rejectTruncation(rights, former.hasRules());
            if (directory == null) {
                Set<String> roles =
                        all.stream().flatMap(user -> user.roles().stream()).collect(Collectors.toSet());
                read.unknownRoles(roles)
                        .forEach(rule -> LOGGER.warn("rule names a role that no user has: file={} {}", rights, rule));
            }
            read.warnings().forEach(warning -> LOGGER.warn("{} file={}", warning, rights));
            return read;
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "permissions file cannot be read: file=" + rights + " cause=" + FileErrors.describe(e), e);
        }
    }

    private QuotaRules quotasOf(List<User> all, Users former) {
        try {
            QuotaRules read = QuotaRules.read(quotas);
            rejectTruncation(quotas, !former.quotaTexts().isEmpty());
            if (directory == null) {
                read.unknownSubjects(all)
                        .forEach(rule -> LOGGER.warn("quota rule matches no user: file={} {}", quotas, rule));
            }
            read.hiddenRules(all).forEach(warning -> LOGGER.warn("{} file={}", warning, quotas));
            return read;
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "quota file cannot be read: file=" + quotas + " cause=" + FileErrors.describe(e), e);
        }
    }
}
