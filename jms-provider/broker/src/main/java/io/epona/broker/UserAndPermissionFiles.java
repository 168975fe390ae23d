package io.epona.broker;

import io.epona.broker.users.PermissionRules;
import io.epona.broker.users.User;
import io.epona.broker.users.Users;
import io.epona.broker.users.UsersFile;
import io.epona.logging.AsyncLogger;
import io.epona.logging.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The users file and the permissions file of a broker. Any thread.
 *
 * @param rights null if there is no permissions file
 */
record UserAndPermissionFiles(Path users, Path rights, boolean isAnonymousAllowed) {
    private static final AsyncLogger LOGGER = AsyncLogger.of(UserAndPermissionFiles.class);

    /** Returns a value that changes when a file is modified, replaced, deleted or made readable. */
    List<Object> stamp() {
        List<Object> stamp = new ArrayList<>();
        for (Path file : rights == null ? List.of(users) : List.of(users, rights)) {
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

    /** @throws IllegalArgumentException if a file is unreadable or invalid; the message names the file and line */
    Users read() {
        try {
            List<User> all = UsersFile.read(users);
            if (UsersFile.isReadableByOthers(users)) {
                LOGGER.warn("users file is world-readable, which allows password guessing: file={}", users);
            }
            return Users.of(all, isAnonymousAllowed, rights == null ? null : rightsOf(all));
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "users file cannot be read: file=" + users + " cause=" + FileErrors.describe(e), e);
        }
    }

    private PermissionRules rightsOf(List<User> all) {
        try {
            PermissionRules read = PermissionRules.read(rights);
            Set<String> roles =
                    all.stream().flatMap(user -> user.roles().stream()).collect(Collectors.toSet());
            read.unknownRoles(roles)
                    .forEach(rule -> LOGGER.warn("rule names a role that no user has: file={} {}", rights, rule));
            read.suspectPatterns().forEach(warning -> LOGGER.warn("{} file={}", warning, rights));
            return read;
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "permissions file cannot be read: file=" + rights + " cause=" + FileErrors.describe(e), e);
        }
    }
}
