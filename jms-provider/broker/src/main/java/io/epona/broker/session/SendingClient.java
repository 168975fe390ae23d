package io.epona.broker.session;

import io.epona.broker.destination.SendingConnectionIdentity;

/** The connection of a session, as its sends see it. */
interface SendingClient {
    SendingConnectionIdentity sender();

    ConnectionAuthorizer authorizer();

    SenderVerifier senderVerifier();
}
