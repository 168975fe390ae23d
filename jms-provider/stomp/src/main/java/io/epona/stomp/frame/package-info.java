/** STOMP frames and their encoding. Start with {@link io.epona.stomp.frame.FrameReader}. */
package io.epona.stomp.frame;
