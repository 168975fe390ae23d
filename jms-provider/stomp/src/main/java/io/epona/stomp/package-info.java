/** The stomp gateway. */
package io.epona.stomp;
