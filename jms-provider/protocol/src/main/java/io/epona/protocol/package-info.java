/**
 * The contract between client and broker: frames (generated from {@code sbe/epona-wire.xml} into {@code wire}), the
 * connection URI, and error codes. Entry types: {@link io.epona.protocol.EponaUri}, {@link
 * io.epona.protocol.ErrorCode}. Nothing here owns a thread.
 *
 * <p>The URI's options are in {@link io.epona.protocol.UriOption}.
 */
package io.epona.protocol;
