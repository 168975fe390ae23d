/**
 * Text encoding and parsing: {@link io.epona.protocol.text.Utf8} for the wire and the journal, {@link
 * io.epona.protocol.text.TextLineReader} for users' files. No state here belongs to a thread.
 */
package io.epona.protocol.text;
