/**
 * The network between two sites, and between an operator and a site. It carries the messages of the agents, and decides
 * nothing about roles. Start with {@link io.epona.broker.site.link.SiteLink} for a node, and
 * {@link io.epona.broker.site.link.SiteAdmin} for a command.
 */
package io.epona.broker.site.link;
