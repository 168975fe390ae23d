package io.epona.jms.session;

import io.epona.protocol.EponaUri;
import io.epona.protocol.ErrorCode;
import io.epona.protocol.UriOption;

/** The state and collaborators that all components of a session share. */
public record ClientSessionContext(
        int number, EponaUri uri, ClientFrameWriter writer, ClientSessionLock monitor, SessionOpeningPhase phase) {
    /** A wait for the response to a repeatable request, or for a link to send it on. */
    public ClientSessionLock.Wait responseWait(String what) {
        return new ClientSessionLock.Wait(
                uri.option(UriOption.REQUEST_TIMEOUT_MS), ErrorCode.OUTCOME_UNKNOWN, null, () -> what);
    }

    /** A wait for the confirmation of an operation that may have taken effect even if no confirmation arrives. */
    public ClientSessionLock.Wait outcomeWait(String what) {
        return new ClientSessionLock.Wait(
                uri.option(UriOption.REQUEST_TIMEOUT_MS),
                ErrorCode.OUTCOME_UNKNOWN,
                ErrorCode.OUTCOME_UNKNOWN,
                () -> what);
    }
}
