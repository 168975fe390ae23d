/**
 * Hands stored messages from one shard to another, one transfer at a time, through an administrator's client.
 * {@link io.epona.broker.admin.handover.HandoverSource} locks a transfer until it learns the outcome, which
 * {@link io.epona.broker.admin.handover.HandoverTarget} decides once and for all. Event loop only.
 */
package io.epona.broker.admin.handover;
