package io.epona.testing.production;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.LoggerFactory;

/**
 * Runs a process with a directory on a small tmpfs, in a mount namespace of its own. That needs Linux and root;
 * elsewhere the process uses the directory as it is.
 *
 * <p>The test's JVM does not see the tmpfs. The directory's content is copied to it by {@link #mount} and back by
 * {@link #close}, so offline tools find the data in place while the process is stopped.
 */
public final class SmallDisk implements AutoCloseable {
    /**
     * The working directory stays the one below the mount point. The script ends with its input, and so with the test's
     * JVM.
     */
    private static final String SCRIPT = "cd \"$0\" && mount -t tmpfs -o size=\"$1\" epona \"$0\" && cp -a . \"$0\""
            + " && echo mounted && { read line; find . -mindepth 1 -delete && cp -a \"$0\"/. .; }";

    private static final boolean IS_AVAILABLE = probe();

    /** Keeps the namespace alive. Null if there is none. */
    private final Process holder;

    private SmallDisk(Process holder) {
        this.holder = holder;
    }

    /** Creates the directory if it is missing. */
    public static SmallDisk mount(Path directory, long size) throws IOException {
        return new SmallDisk(IS_AVAILABLE ? startHolder(Files.createDirectories(directory), size) : null);
    }

    /**
     * Goes before the command of a process that is to use this disk. The process keeps its id, and needs absolute
     * paths.
     */
    public List<String> commandPrefix() {
        return holder == null
                ? List.of()
                : List.of("nsenter", "--mount", "--target", Long.toString(holder.pid()), "--");
    }

    /** Call it once the process has ended. */
    @Override
    public void close() throws IOException {
        if (holder != null && holder.isAlive()) {
            holder.getOutputStream().close();
            String output = new String(holder.getInputStream().readAllBytes(), Charset.defaultCharset());
            if (holder.onExit().join().exitValue() != 0) {
                throw new IOException("cannot copy the small disk back: " + output.strip());
            }
        }
    }

    private static Process startHolder(Path directory, long size) throws IOException {
        List<String> command = new ArrayList<>(List.of("unshare", "--mount", "sh", "-c", SCRIPT));
        command.addAll(List.of(directory.toAbsolutePath().toString(), Long.toString(size)));
        Process holder = new ProcessBuilder(command).redirectErrorStream(true).start();
        String line = holder.inputReader().readLine();
        if (!"mounted".equals(line)) {
            holder.destroyForcibly();
            throw new IOException("cannot mount a small disk: directory=" + directory + " output=" + line);
        }
        return holder;
    }

    private static boolean probe() {
        try {
            Path directory = Files.createTempDirectory("epona-disk");
            directory.toFile().deleteOnExit();
            new SmallDisk(startHolder(directory, ProductionConditions.DISK_SIZE)).close();
            return true;
        } catch (IOException e) {
            LoggerFactory.getLogger(SmallDisk.class).warn("running without a small disk: {}", e.getMessage());
            return false;
        }
    }
}
