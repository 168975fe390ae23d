package io.epona.server.certificate;

import picocli.CommandLine.Command;

/** {@code epona certificate}: generates test certificates for TLS. */
@Command(
        name = "certificate",
        description = "Issue TLS certificates from a private CA.",
        subcommands = CertificateCreateCommand.class)
public final class CertificateCommand {}
