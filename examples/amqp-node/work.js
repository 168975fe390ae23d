// Processes orders until it is stopped. After a reconnect, it may get an order a second time.
const connect = require('./connect');

async function ship(order) {
    console.log(`shipped ${order.id}`);
}

const receiver = connect().open_receiver({ source: 'queue://app.orders', autoaccept: false, credit_window: 10 });
receiver.on('message', async ({ message, delivery }) => {
    try {
        await ship(JSON.parse(message.body));
        delivery.accept();
    } catch (error) {
        console.error(`failed: ${error.message}`);
        delivery.modified({ delivery_failed: true });
    }
});
