/**
 * The journal record that stores a run of messages. Its header and each of its messages have their own checksum, so
 * that damage to the record affects only the messages that it hits.
 */
package io.epona.broker.storage.batch;
