/**
 * The scratch file that holds paged-out queue entries. Start at {@link io.epona.broker.message.page.PageFile}. Its
 * content is derived from the journal, so it is never fsynced and does not outlive the broker.
 */
package io.epona.broker.message.page;
