package io.epona.server.user;

import picocli.CommandLine.Command;

/** {@code epona users}: manages the users file. */
@Command(
        name = "users",
        description = {
            "Manage the users file, which epona run --users loads and reloads whenever it changes.",
            "The file stores password verifiers, not passwords."
        },
        subcommands = {UsersAddCommand.class, UsersRemoveCommand.class, UsersListCommand.class, UsersCheckCommand.class
        })
public final class UsersCommand {}
