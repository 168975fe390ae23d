package io.epona.broker.session;

import io.epona.broker.destination.SendingConnectionIdentity;
import io.epona.broker.flow.BlockedSendQueue;
import io.epona.broker.flow.ProducerCredit;
import io.epona.broker.transaction.TransactionSendBuffer;

/**
 * The producing side of one session: the identity and state that its sends and its commits share.
 *
 * @param sessionNumber the session's number within its connection
 * @param id the producer id, under which sequences are recorded
 * @param blocked the sends and commits that wait for a full or paused destination
 */
record SessionProducerState(
        int sessionNumber,
        long id,
        SendingConnectionIdentity sender,
        TransactionSendBuffer transaction,
        ProducerCredit credit,
        BlockedSendQueue blocked,
        SessionConfirmationSender confirmer) {}
