package io.epona.broker.users;

import io.epona.protocol.scram.ScramVerifier;
import io.epona.protocol.text.TextLineReader;
import io.epona.protocol.text.ValueText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Reads and edits the users file. Each line has a name, a {@linkplain ScramVerifier#text verifier} and roles, separated
 * by spaces. Roles are comma-separated, and {@code -} means none. Blank lines and comments are ignored.
 */
public final class UsersFile {
    private static final String HEADER = "# Users of an Epona broker: name, verifier, roles";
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
        return parse(file, TextLineReader.all(file));
    }

    private static List<User> parse(Path file, List<String> lines) {
        Set<String> names = new HashSet<>();
        return EntryLine.parseAll(lines, "users", file.toString(), line -> {
            User user = parse(line);
            if (!names.add(user.name())) {
                throw new IllegalArgumentException("duplicate user: name=" + user.name());
            }
            return user;
        });
    }

    private static User parse(EntryLine line) {
        String[] columns = ValueText.literalWords(line.text()).toArray(String[]::new);
        if (columns.length != COLUMNS) {
            throw new IllegalArgumentException(
                    "expected name, verifier and roles, separated by spaces: columns=" + columns.length);
        }
        Set<String> roles = columns[2].equals(NO_ROLES) ? Set.of() : new TreeSet<>(List.of(columns[2].split(",", -1)));
        return new User(columns[0], ScramVerifier.parse(columns[1]), roles);
    }

    /** Adds or replaces a user, and keeps all other lines. Creates the file if it does not exist. */
    public static void add(Path file, User user) throws IOException {
        put(file, user, false);
    }

    /** Like {@link #add}, but an existing user keeps its roles, and a new one has none. */
    public static void setVerifier(Path file, String name, ScramVerifier verifier) throws IOException {
        put(file, new User(name, verifier, Set.of()), true);
    }

    private static void put(Path file, User user, boolean keepsRoles) throws IOException {
        SecretFileEditor.edit(file, content -> {
            List<String> lines = content == null ? new ArrayList<>(List.of(HEADER)) : validLines(file, content);
            EntryLine former = lineOf(user.name(), lines);
            Set<String> roles = keepsRoles && former != null ? parse(former).roles() : user.roles();
            String line = line(user, roles);
            if (former == null) {
                lines.add(line);
            } else {
                lines.set(former.number() - 1, line + former.comment());
            }
            return encode(lines);
        });
    }

    private static String line(User user, Set<String> roles) {
        return user.name() + " " + user.verifier().text() + " "
                + (roles.isEmpty() ? NO_ROLES : String.join(",", roles));
    }

    /** Returns the content of a new file with these users. */
    public static String text(List<User> users) {
        return users.stream()
                .map(user -> line(user, user.roles()))
                .collect(Collectors.joining("\n", HEADER + "\n", "\n"));
    }

    /** Removes a user, and returns whether the user existed. */
    public static boolean remove(Path file, String name) throws IOException {
        // Fails for a missing file before a lock file is created for it.
        return SecretFileEditor.edit(file.toRealPath(), content -> {
            List<String> lines = content == null ? List.of() : validLines(file, content);
            EntryLine former = lineOf(name, lines);
            if (former == null) {
                return null;
            }
            lines.remove(former.number() - 1);
            // A broker does not reload a blank file.
            return encode(lines.stream().allMatch(String::isBlank) ? List.of(HEADER) : lines);
        });
    }

    private static List<String> validLines(Path file, byte[] content) throws IOException {
        List<String> lines = TextLineReader.all(file, content);
        parse(file, lines);
        return lines;
    }

    /** Returns null if there is no such user. */
    private static EntryLine lineOf(String name, List<String> lines) {
        return EntryLine.of(lines).stream()
                .filter(line -> parse(line).name().equals(name))
                .findFirst()
                .orElse(null);
    }

    private static byte[] encode(List<String> lines) {
        return (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Whether the file is world-readable; false if the file system has no POSIX permissions. */
    public static boolean isReadableByOthers(Path file) throws IOException {
        return isPosix(file) && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ);
    }

    private static boolean isPosix(Path file) {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
