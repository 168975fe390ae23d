/**
 * The journaled state of a broker that has a second site: its role, the epoch, and the marks by which the sites compare
 * their logs. Start at {@link io.epona.broker.storage.site.SiteStore}.
 */
package io.epona.broker.storage.site;
