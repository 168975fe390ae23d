// Opens a TLS connection that survives a restart or failover of the broker.
const { readFileSync } = require('node:fs');
const rhea = require('rhea');

module.exports = function connect() {
    const nodes = (process.env.AMQP_NODES ?? '127.0.0.1:5672').split(',').map(node => new URL(`amqps://${node}`));
    const ca = readFileSync(process.env.AMQP_TRUST);
    let attempts = 0;

    const connection = rhea.connect({
        username: process.env.EPONA_USER,
        password: process.env.EPONA_PASSWORD,
        // Only the leader of a cluster listens, so each attempt tries the next node.
        connection_details() {
            const { hostname: host, port } = nodes[attempts++ % nodes.length];
            return { transport: 'tls', host, port, options: { ca } };
        },
        initial_reconnect_delay: 100,
        max_reconnect_delay: 2000,
        // Without heartbeats, the client would not notice that the broker's machine has failed.
        idle_time_out: 5000,
    });
    connection.on('connection_open', () => console.error('connected'));
    connection.on('disconnected', ({ error }) => console.error(`disconnected: ${error?.message ?? 'closed'}`));
    return connection;
};
