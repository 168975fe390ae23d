package io.epona.stomp;

import io.epona.protocol.ErrorCode;
import io.epona.protocol.Protocol;
import io.epona.protocol.gateway.IdleTimeouts;
import io.epona.stomp.frame.Frame;
import io.epona.stomp.frame.StompException;

/**
 * The content of a {@code CONNECT} frame. Absent texts are empty.
 *
 * @param sendIntervalMs how often the broker sends heartbeats; 0 for never
 * @param receiveIntervalMs how often the client does; 0 for never
 */
record ConnectRequest(String login, String passcode, String clientId, long sendIntervalMs, long receiveIntervalMs) {
    private static final long MIN_HEARTBEAT_MS = 100;
    private static final int MISSED_HEARTBEATS = 3;
    private static final String HEARTBEAT = "heart-beat";

    static ConnectRequest of(Frame frame) {
        String login = frame.headers().getOrDefault("login", "");
        if (login.length() > Protocol.MAX_USER_LENGTH) {
            throw new StompException(
                    ErrorCode.AUTHENTICATION_FAILED, "login is too long: limit=" + Protocol.MAX_USER_LENGTH);
        }
        String[] intervals = frame.headers().getOrDefault(HEARTBEAT, "0,0").split(",", 2);
        long clientSendsMs = Frame.parseNumber(intervals[0]);
        long clientWantsMs = intervals.length == 2 ? Frame.parseNumber(intervals[1]) : -1;
        if (clientSendsMs < 0 || clientWantsMs < 0) {
            throw frame.invalid(HEARTBEAT, "milliseconds,milliseconds");
        }
        return new ConnectRequest(
                login,
                frame.headers().getOrDefault("passcode", ""),
                frame.headers().getOrDefault("client-id", "").isEmpty() ? "" : frame.name("client-id"),
                interval(clientWantsMs),
                interval(clientSendsMs));
    }

    private static long interval(long wantedMs) {
        return wantedMs == 0 ? 0 : Math.min(Math.max(wantedMs, MIN_HEARTBEAT_MS), Integer.MAX_VALUE);
    }

    /** How long the client may be silent; 0 for any time. */
    long idleTimeoutMs(IdleTimeouts settings) {
        long byHeartbeatsMs = MISSED_HEARTBEATS * receiveIntervalMs;
        if (settings.silenceMs() == IdleTimeouts.BY_HEARTBEATS) {
            return byHeartbeatsMs;
        }
        return settings.silenceMs() == 0 ? 0 : Math.max(settings.silenceMs(), byHeartbeatsMs);
    }

    boolean hasCredentials() {
        return !login.isEmpty() || !passcode.isEmpty();
    }

    /** Leaves out the passcode. */
    @Override
    public String toString() {
        return "ConnectRequest[login=" + login + "]";
    }
}
