/**
 * Tools for the journals of sites: the {@link io.epona.tools.site.LossReport} and the
 * {@link io.epona.tools.site.PointInTimeRestore}.
 */
package io.epona.tools.site;
