/**
 * The bodies of long messages, which are written, read and copied in chunks so that other work continues in between.
 * Start with {@link io.epona.broker.storage.body.ExternalBodyStore}.
 */
package io.epona.broker.storage.body;
