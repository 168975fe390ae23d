/**
 * Event loops: their threads, clock and buffer pool, and what keeps Netty from blocking them or pinning an
 * application's class loader. Entry types: {@link io.epona.protocol.loop.EventLoops},
 * {@link io.epona.protocol.loop.ClientLoop}. Knows nothing of sockets or links.
 */
package io.epona.protocol.loop;
