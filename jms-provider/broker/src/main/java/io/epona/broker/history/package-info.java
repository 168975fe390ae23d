/** Metadata for reading message history: where it is complete, and what has since been cancelled or deleted. */
package io.epona.broker.history;
