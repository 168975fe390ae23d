package io.epona.ra;

import io.epona.ra.config.ConnectionParameters;
import jakarta.resource.spi.ConnectionRequestInfo;
import java.io.Serializable;

/** The credentials and client id that an application requests, in a call or a definition. Null means the default. */
record SignOn(String userName, String password, String clientId) implements ConnectionRequestInfo, Serializable {
    static final SignOn NONE = new SignOn(null, null, null);

    SignOn withUser(String newUserName, String newPassword) {
        return new SignOn(newUserName, newPassword, clientId);
    }

    ConnectionParameters applyTo(ConnectionParameters configured) {
        ConnectionParameters parameters = new ConnectionParameters(null, userName, password).withDefaults(configured);
        return clientId == null ? parameters : parameters.withClientId(clientId);
    }

    @Override
    public String toString() {
        return "user=" + userName;
    }
}
