package io.epona.server.shell;

import io.epona.logging.FileErrors;
import io.epona.server.TypoCorrection;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Collection;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

/** Reports a command's failure as one line on standard error. */
public final class CommandErrorReporter {
    private CommandErrorReporter() {}

    /** Reports a usage error. */
    public static int onUsage(ParameterException e, String[] arguments) {
        CommandLine command = e.getCommandLine();
        String name = command.getCommandSpec().qualifiedName();
        command.getErr().println(name + ": " + problem(e) + " (see " + name + " --help)");
        return CliExitCode.USAGE;
    }

    /** Reports a failure, with its stack trace if {@code --verbose} was given. */
    public static int onFailure(Exception e, CommandLine command, ParseResult parsed) {
        int exitCode = onFailure(e, command.getErr());
        if (LoggingOptions.of(command.getCommandSpec())
                .filter(LoggingOptions::isVerbose)
                .isPresent()) {
            LoggerFactory.getLogger(CommandErrorReporter.class).error("command failed", e);
        }
        return exitCode;
    }

    /** Prints the failure, and returns its exit code. */
    public static int onFailure(Exception e, PrintWriter err) {
        err.println("epona: " + cause(e));
        return e instanceof CommandFailedException known ? known.exitCode() : CliExitCode.FAILED;
    }

    /** Returns the exception's message as one line. */
    public static String cause(Throwable e) {
        if (e instanceof NoSuchFileException missing && missing.getFile().endsWith(".epj")) {
            // A running broker deletes its oldest segments.
            return "segment was deleted while the command was running, run it again: file=" + missing.getFile();
        }
        String message = FileErrors.describe(
                e instanceof UncheckedIOException
                                && e.getMessage().equals(e.getCause().toString())
                        ? e.getCause()
                        : e);
        // A failure such as "journal has failed" does not repeat the file error behind it.
        for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof FileSystemException file && !message.contains(String.valueOf(file.getFile()))) {
                message += " cause=" + FileErrors.describe(file);
            }
        }
        return message.replaceAll("\\s*\\R\\s*", " ");
    }

    /** Returns the messages of the exception and of its root cause as one line. */
    public static String rootCause(Throwable e) {
        Throwable root = e;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root == e || cause(e).contains(cause(root)) ? cause(e) : cause(e) + " cause=" + cause(root);
    }

    private static String problem(ParameterException e) {
        if (e instanceof UnmatchedArgumentException unmatched) {
            String word = unmatched.getUnmatched().getFirst();
            CommandSpec command = e.getCommandLine().getCommandSpec();
            Collection<String> known = unmatched.isUnknownOption()
                    ? command.optionsMap().keySet()
                    : command.subcommands().keySet();
            String hint = TypoCorrection.to(word, known)
                    .map(w -> "; did you mean " + w + "?")
                    .orElse("");
            return (unmatched.isUnknownOption() ? "unknown option: " : "unexpected argument: ") + word + hint;
        }
        String message = cause(e).replaceFirst("^Error: ", "");
        boolean startsWithLabel = message.length() > 1 && Character.isUpperCase(message.charAt(1));
        return startsWithLabel ? message : Character.toLowerCase(message.charAt(0)) + message.substring(1);
    }
}
