package io.epona.broker.users;

import io.epona.journal.disk.DurableFileOperations;
import io.epona.protocol.scram.ScramVerifier;
import io.epona.protocol.text.TextLineReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Reads and edits the users file. Each line has a name, a {@linkplain ScramVerifier#text verifier} and roles, separated
 * by spaces. Roles are comma-separated, and {@code -} means none. Blank lines and lines that start with {@code #} are
 * ignored.
 */
public final class UsersFile {
    private static final String NO_ROLES = "-";
    private static final int COLUMNS = 3;

    private UsersFile() {}

    /**
     * Returns the users in file order.
     *
     * @throws IllegalArgumentException if a line is invalid; the message names the file and line, and contains no
     *     secret
     */
    public static List<User> read(Path file) throws IOException {
        Map<String, User> users = new LinkedHashMap<>();
        int number = 0;
        for (String line : TextLineReader.all(file)) {
            number++;
            if (line.isBlank() || line.stripLeading().startsWith("#")) {
                continue;
            }
            try {
                User user = parse(line.strip());
                if (users.put(user.name(), user) != null) {
                    throw new IllegalArgumentException("duplicate user: name=" + user.name());
                }
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        "invalid users file: file=" + file + " line=" + number + " reason=" + e.getMessage(), e);
            }
        }
        return List.copyOf(users.values());
    }

    private static User parse(String line) {
        String[] columns = line.split("\\s+");
        if (columns.length != COLUMNS) {
            throw new IllegalArgumentException(
                    "expected name, verifier and roles, separated by spaces: columns=" + columns.length);
        }
        Set<String> roles = columns[2].equals(NO_ROLES) ? Set.of() : new TreeSet<>(List.of(columns[2].split(",", -1)));
        return new User(columns[0], ScramVerifier.parse(columns[1]), roles);
    }

    /** Adds or replaces a user. Creates the file if it does not exist. */
    public static void add(Path file, User user) throws IOException {
        Map<String, User> users = byName(Files.exists(file) ? read(file) : List.of());
        users.put(user.name(), user);
        write(file, users.values());
    }

    /** Removes a user, and returns whether the user existed. */
    public static boolean remove(Path file, String name) throws IOException {
        Map<String, User> users = byName(read(file));
        boolean wasThere = users.remove(name) != null;
        if (wasThere) {
            write(file, users.values());
        }
        return wasThere;
    }

    private static Map<String, User> byName(List<User> users) {
        return users.stream().collect(Collectors.toMap(User::name, user -> user, (a, b) -> b, LinkedHashMap::new));
    }

    /** Replaces the file atomically. Only its owner may read it, because verifiers allow offline password guessing. */
    private static void write(Path file, Collection<User> users) throws IOException {
        List<String> lines = new ArrayList<>();
        lines.add("# Users of an Epona broker: name, verifier, roles");
        for (User user : users) {
            String roles = user.roles().isEmpty() ? NO_ROLES : String.join(",", user.roles());
            lines.add(user.name() + " " + user.verifier().text() + " " + roles);
        }
        Path target = file.toAbsolutePath();
        Path draft = target.resolveSibling(target.getFileName() + ".new");
        Files.deleteIfExists(draft);
        if (isPosix(target)) {
            Files.createFile(draft, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        Files.write(draft, lines, StandardCharsets.UTF_8);
        new DurableFileOperations().replace(draft, target);
    }

    /** Whether the file is world-readable; false if the file system has no POSIX permissions. */
    public static boolean isReadableByOthers(Path file) throws IOException {
        return isPosix(file) && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
    }

    private static boolean isPosix(Path file) {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
