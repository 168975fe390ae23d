package io.epona.broker.users;

import io.epona.files.FileStatus;
import io.epona.journal.disk.DurableFileOperations;
import io.epona.logging.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Durably replaces the content of a secret file, and keeps its owner, group, mode and links, so that a service can
 * still read it after root has edited it. A new file is readable by its owner only. Concurrent edits take turns.
 */
final class SecretFileEditor {
    private static final Set<PosixFilePermission> PRIVATE = Set.copyOf(PosixFilePermissions.fromString("rw-------"));
    private static final String OWNERSHIP = "unix:uid,gid";
    private static final int MAX_LINKS = 40;

    private SecretFileEditor() {}

    /** Computes a file's new content. */
    interface Edit {
        /**
         * @param content null if the file does not exist
         * @return null to leave the file as it is
         */
        byte[] apply(byte[] content) throws IOException;
    }

    /**
     * Edits a file under its {@link FileEditLock}, and returns whether it was written. Atomic, unless the file has hard
     * links, or this process may write it but not recreate it.
     */
    static boolean edit(Path file, Edit edit) throws IOException {
        Path target = followLinks(file.toAbsolutePath());
        try (FileEditLock lock = FileEditLock.acquire(target)) {
            FileChannel locked = lock.lockedFile();
            byte[] content = edit.apply(read(target, locked));
            if (content != null && locked != null) {
                overwrite(target, locked, content);
            } else if (content != null) {
                replace(target, content);
            }
            return content != null;
        }
    }

    private static byte[] read(Path target, FileChannel locked) throws IOException {
        if (locked != null) {
            return Channels.newInputStream(locked).readAllBytes();
        }
        return !FileStatus.exists(target) ? null : Files.readAllBytes(target);
    }

    private static void replace(Path target, byte[] content) throws IOException {
        Path draft = target.resolveSibling(target.getFileName() + ".new");
        Files.deleteIfExists(draft);
        try {
            if (!target.getFileSystem().supportedFileAttributeViews().contains("unix")) {
                copyAccessControlList(target, Files.createFile(draft));
                overwrite(draft, content);
            } else if (!FileStatus.exists(target)) {
                overwrite(Files.createFile(draft, PosixFilePermissions.asFileAttribute(PRIVATE)), content);
            } else if (!prepareReplacement(target, draft, content)) {
                overwrite(target, content);
                return;
            }
            try {
                Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            } catch (FileSystemException e) {
                if (!FileStatus.exists(target)) {
                    throw e;
                }
                // Windows cannot replace a file that a broker is reading, and Linux none that is a mount point.
                overwrite(target, content);
            }
            new DurableFileOperations().sync(target.getParent());
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** On Windows a new file would inherit the directory's list, which may admit more users. */
    private static void copyAccessControlList(Path target, Path draft) throws IOException {
        AclFileAttributeView from = Files.getFileAttributeView(target, AclFileAttributeView.class);
        if (from != null && FileStatus.exists(target)) {
            AclFileAttributeView to = Files.getFileAttributeView(draft, AclFileAttributeView.class);
            to.setAcl(from.getAcl());
            try {
                to.setOwner(from.getOwner());
            } catch (FileSystemException _) {
                // Only an administrator may give a file away. The list still grants the former owner's access.
            }
        }
    }

    /** Unlike {@link Path#toRealPath}, also follows a link whose target does not exist yet. */
    private static Path followLinks(Path file) throws IOException {
        Path target = file;
        for (int count = 0; FileStatus.isSymbolicLink(target); count++) {
            if (count == MAX_LINKS) {
                throw new IOException("too many levels of symbolic links: file=" + file);
            }
            target = target.resolveSibling(Files.readSymbolicLink(target));
        }
        return target;
    }

    /** Writes the draft, and returns whether renaming it would keep all of the target's attributes. */
    private static boolean prepareReplacement(Path target, Path draft, byte[] content) throws IOException {
        try {
            // Copies what this process may set, including an access control list.
            Files.copy(target, draft, StandardCopyOption.COPY_ATTRIBUTES);
        } catch (AccessDeniedException _) {
            return false;
        }
        Files.setPosixFilePermissions(draft, PRIVATE);
        // Even if the draft is not used, this fails on a full disk before the target is touched.
        overwrite(draft, content);
        Files.setPosixFilePermissions(draft, Files.getPosixFilePermissions(target));
        return Files.getAttribute(target, "unix:nlink").equals(1)
                && Files.readAttributes(draft, OWNERSHIP).equals(Files.readAttributes(target, OWNERSHIP));
    }

    private static void overwrite(Path file, byte[] content) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
            overwrite(file, channel, content);
        }
    }

    /** Truncates last, so that the file is never empty. */
    private static void overwrite(Path path, FileChannel file, byte[] content) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        try {
            while (bytes.hasRemaining()) {
                file.write(bytes, bytes.position());
            }
            file.truncate(content.length).force(true);
        } catch (IOException e) {
            throw FileErrors.of("write", path, e);
        }
    }
}
