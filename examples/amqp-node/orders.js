// Sends an order and receives it, over AMQP 1.0.
const rhea = require('rhea');

const url = new URL(process.env.AMQP_URL ?? 'amqp://127.0.0.1:5672');
const connection = rhea.connect({
    host: url.hostname,
    port: url.port || 5672,
    username: decodeURIComponent(url.username) || undefined,
    password: decodeURIComponent(url.password) || undefined,
    reconnect: false,
});
connection.on('disconnected', ({ error }) => {
    console.error(`disconnected: ${error}`);
    process.exitCode = 1;
});

// Messages are not durable by default.
const sender = connection.open_sender('orders');
sender.once('sendable', () =>
    sender.send({ body: 'two horses', durable: true, application_properties: { region: 'north' } }));
sender.on('rejected', ({ delivery }) => {
    throw new Error(delivery.remote_state.error.description);
});

sender.on('accepted', () => {
    const receiver = connection.open_receiver({ source: 'orders', autoaccept: false });
    receiver.once('message', ({ message, delivery }) => {
        console.log(`received in Node.js: ${message.body} for ${message.application_properties.region}`);
        delivery.accept();
        connection.close();
    });
});
