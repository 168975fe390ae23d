/**
 * Subsystem: asynchronous replication to a standby site, with switchover, forced promotion and fencing. Start at
 * {@link io.epona.broker.site.SiteAgent}, which decides; {@link io.epona.broker.site.LocalSite} gives other threads
 * access to it.
 */
package io.epona.broker.site;
