/**
 * The contract between client and broker: frames (generated from {@code sbe/epona-wire.xml} into {@code wire}), the
 * connection URI, and error codes. Entry types: {@link io.epona.protocol.EponaUri}, {@link
 * io.epona.protocol.ErrorCode}. Nothing here owns a thread.
 */
package io.epona.protocol;
