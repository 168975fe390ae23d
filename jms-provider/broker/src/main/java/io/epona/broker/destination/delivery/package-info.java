/** The message lifecycle: publishing, dispatch, redelivery, expiry, dead-lettering and removal. */
package io.epona.broker.destination.delivery;
