/** A verifying read of the whole log, which a serving broker and a standby each schedule in their own way. */
package io.epona.broker.storage.scrub;
