package io.epona.bridge.provider;

import io.epona.jms.admin.EponaAdmin;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.report.IdentityRow;
import io.epona.protocol.report.ReportType;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds what a flow's names are derived from. Methods block. */
final class BrokerIdentities {
    private static final Pattern LOOPBACK =
            Pattern.compile("(?i)(?<![\\w.-])(localhost|127(\\.\\d+){3}|0\\.0\\.0\\.0|\\[::1])(?![\\w.-])");

    private BrokerIdentities() {}

    /** See {@link Provider#findIdentity}. An Epona that is too old for an id keeps its address until it has one. */
    static Optional<String> find(ProviderSettings settings) throws JMSException {
        if (!settings.isEpona()) {
            return onThisMachine(settings.address());
        }
        List<IdentityRow> rows = new ArrayList<>();
        try (EponaAdmin admin = connect(settings)) {
            admin.forEachRow(ReportType.IDENTITY.name(), "", ReportType.IDENTITY.reading(rows::add));
        } catch (JMSException e) {
            throwUnlessUnsupported(e);
            return Optional.empty();
        }
        // A single broker becomes the first shard when others are added.
        long id = rows.getFirst().brokerId();
        return id == 0 ? onThisMachine(settings.address()) : Optional.of(Long.toHexString(id));
    }

    /** See {@link Provider#lacksSubscription}. JMS has no way to ask. */
    static boolean lacksSubscription(ProviderSettings settings, String name) throws JMSException {
        if (!settings.isEpona()) {
            return false;
        }
        try (EponaAdmin admin = connect(settings)) {
            return admin.durableSubscriptions().find(name, name) == null;
        } catch (JMSException e) {
            throwUnlessUnsupported(e);
            return false;
        }
    }

    private static EponaAdmin connect(ProviderSettings settings) throws JMSException {
        return EponaAdmin.connect(settings.url(), settings.user(), settings.password());
    }

    /** Any other failure may be temporary, and must not change a flow's name meanwhile. */
    private static void throwUnlessUnsupported(JMSException failure) throws JMSException {
        if (!ErrorCode.NOT_SUPPORTED.label().equals(failure.getErrorCode())) {
            throw failure;
        }
    }

    /** Adds this machine's name to an address that every machine has. Empty for any other address. */
    private static Optional<String> onThisMachine(String address) throws JMSException {
        try {
            return LOOPBACK.matcher(address).find() ? Optional.of(hostName() + " " + address) : Optional.empty();
        } catch (IOException e) {
            throw new JMSException("cannot read this machine's name: cause=" + e);
        }
    }

    /** The JDK's method fails if the name does not resolve, which is common in containers. */
    private static String hostName() throws IOException {
        try {
            return Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
        } catch (NoSuchFileException _) {
            return InetAddress.getLocalHost().getHostName();
        }
    }
}
