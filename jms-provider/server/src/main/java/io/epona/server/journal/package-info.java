/**
 * {@code epona journal}: commands that inspect, repair, export and import journals.
 *
 * <p>Start with {@link io.epona.server.journal.JournalCommand}.
 */
package io.epona.server.journal;
