package io.epona.system.simulation.world;

/** A TCP connection between two processes. */
public record SimulatedSocket(
        SimulatedProcess client, SimulatedProcess broker, SimulatedStream toBroker, SimulatedStream toClient) {
    /** Whether the client still uses it. */
    boolean isInUse() {
        return !toClient.isReaderClosed() && !toClient.isReset();
    }

    /** Does to the socket what the end of a process does. A machine that loses power tells its peers nothing. */
    void onKilled(SimulatedProcess process, boolean isSilent) {
        if (process == client || process == broker) {
            SimulatedStream output = process == client ? toBroker : toClient;
            SimulatedStream input = process == client ? toClient : toBroker;
            if (isSilent) {
                output.breakOff();
                input.breakOff();
            }
            output.closeWriter();
            input.closeReader();
        }
    }
}
