/**
 * LZ4 compression of message bodies, shared by client, broker and tools. Stateless and thread-safe.
 *
 * <p>Start with {@link io.epona.protocol.compression.MessageCompression}.
 */
package io.epona.protocol.compression;
