/** Translates between STOMP's destinations, headers and bodies and Epona's messages. Nothing here has state. */
package io.epona.stomp.message;
