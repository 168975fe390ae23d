package io.epona.ra.outbound;

import jakarta.resource.spi.ManagedConnectionMetaData;

/** The metadata that a server displays for a pooled connection. */
public record PooledConnectionMetaData(String userName) implements ManagedConnectionMetaData {
    public static final String NAME = "Epona";
    public static final String VERSION = "0.1";

    @Override
    public String getEISProductName() {
        return NAME;
    }

    @Override
    public String getEISProductVersion() {
        return VERSION;
    }

    /** There is no limit. */
    @Override
    public int getMaxConnections() {
        return 0;
    }

    @Override
    public String getUserName() {
        return userName;
    }
}
