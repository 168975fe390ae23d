// Sends an order for each argument. Each is stored once, even if the connection breaks meanwhile.
const connect = require('./connect');

const unconfirmed = new Set(process.argv.slice(2));
if (unconfirmed.size === 0) {
    throw new Error('usage: node send.js ID...');
}
const ids = new WeakMap();
let unsent = [];

const connection = connect();
const sender = connection.open_sender('queue://app.orders');
// rhea reopens the link after a reconnect, but forgets the sends that had no outcome.
sender.on('sender_open', () => {
    unsent = [...unconfirmed];
});
sender.on('sendable', () => {
    while (sender.sendable() && unsent.length > 0) {
        const id = unsent.shift();
        const delivery = sender.send({
            body: JSON.stringify({ id, horses: 2 }),
            durable: true,
            application_properties: { JMS_Epona_DuplicateId: id, _type: 'order' },
        });
        ids.set(delivery, id);
    }
});
sender.on('accepted', ({ delivery }) => {
    unconfirmed.delete(ids.get(delivery));
    console.log(`stored ${ids.get(delivery)}`);
    if (unconfirmed.size === 0) {
        connection.close();
    }
});
sender.on('rejected', ({ delivery }) => {
    throw new Error(delivery.remote_state.error.description);
});
