package io.epona.server.certificate;

import picocli.CommandLine.Command;

/** {@code epona certificate}: generates test certificates for TLS. */
@Command(
        name = "certificate",
        description = "Generate test certificates for TLS.",
        subcommands = CertificateCreateCommand.class)
public final class CertificateCommand {}
