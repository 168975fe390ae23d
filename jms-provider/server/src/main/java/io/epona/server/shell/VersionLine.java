package io.epona.server.shell;

import io.epona.server.Version;
import picocli.CommandLine.IVersionProvider;

/** Provides the output of {@code --version}. */
public final class VersionLine implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {
            "Epona " + Version.text() + " on Java " + Runtime.version().feature()
        };
    }
}
