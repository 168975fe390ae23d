package io.epona.broker;

import io.epona.broker.settings.Budgets;

/**
 * Divides a broker's budgets between its core and its gateways. The shares are fixed, so an overloaded gateway cannot
 * take what JMS clients need.
 *
 * @param core what is left for the core and its own sockets
 * @param socketLimit of each gateway
 * @param bufferBytes of each gateway, in the heap and in direct memory together
 */
record GatewayShares(Budgets core, int socketLimit, long bufferBytes) {
    /** Heap for a gateway's side of an idle connection. The core counts its own side. */
    private static final int SOCKET_BYTES = 12 * 1024;

    private static final int TLS_SOCKET_BYTES = SOCKET_BYTES + 16 * 1024;
    private static final int MIN_SOCKETS = 16;

    /** A gateway's buffers hold at least a message of the maximum size plus this many bytes. */
    private static final int SPARE_BUFFER_BYTES = 2 * 1024 * 1024;

    static GatewayShares of(Budgets all, int messageSize, int gatewayCount, boolean hasTls) {
        if (gatewayCount == 0) {
            return new GatewayShares(all, 0, 0);
        }
        long byDescriptors = 2L * all.sockets(false) / 3;
        long byHeap = all.heap() / 2 / (hasTls ? TLS_SOCKET_BYTES : SOCKET_BYTES);
        int socketLimit = (int) Math.max(MIN_SOCKETS, Math.min(byDescriptors, byHeap) / gatewayCount);
        long buffers = Math.min(all.heap() / 4, all.directMemory() / 8);
        long bufferBytes = Math.max(buffers / gatewayCount, messageSize + SPARE_BUFFER_BYTES);
        // A broker may use twice its heap budget. The core with its reserve gets one half of that, and the gateways
        // three eighths. Of the direct memory, the core never takes the gateways' eighth.
        Budgets core = new Budgets(
                all.heap() - all.heap() / 4,
                all.directMemory(),
                Math.max(1, all.openFiles() - gatewayCount * socketLimit));
        return new GatewayShares(core, socketLimit, bufferBytes);
    }
}
