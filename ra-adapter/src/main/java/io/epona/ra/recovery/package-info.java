/**
 * XA recovery: the connections on which a server resolves in-doubt transactions, and the XA resources under which it
 * logs the branches of message-driven beans. Not public API.
 */
package io.epona.ra.recovery;
