/**
 * The typed reasons why a broker rejects a request or blocks a move. Frames carry them as texts, which only
 * {@link io.epona.protocol.reason.ReasonTexts} decodes.
 */
package io.epona.protocol.reason;
