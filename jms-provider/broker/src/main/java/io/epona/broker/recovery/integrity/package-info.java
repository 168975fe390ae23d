/** Finds damaged messages in the log, and moves them out of their queues into the quarantine queue. */
package io.epona.broker.recovery.integrity;
