package io.epona.server.shell;

import io.epona.server.BuildVersion;
import picocli.CommandLine.IVersionProvider;

/** Provides the output of {@code --version}. */
public final class CliVersionProvider implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {
            "Epona " + BuildVersion.text() + " on Java " + Runtime.version().feature()
        };
    }
}
