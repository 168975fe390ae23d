/** The commands for a standby site. Start with {@link io.epona.server.site.SiteCommand}. */
package io.epona.server.site;
