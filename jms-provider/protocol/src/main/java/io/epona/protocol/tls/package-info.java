/**
 * TLS contexts for both sides, built from certificates, keys and CAs in PEM or PKCS #12 files. Entry types: {@link
 * io.epona.protocol.tls.ServerTls}, {@link io.epona.protocol.tls.ClientTls}. Uses only the JDK. Its methods read files,
 * so do not call them on an event loop.
 */
package io.epona.protocol.tls;
