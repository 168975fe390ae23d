/** Messages and destinations in the form to and from which gateways translate their protocols. */
package io.epona.gateway.message;
