/**
 * Build-time generators for the files of an installation. They are single-threaded, and not installed themselves.
 *
 * <p>Start with {@code DefaultConfigWriter}.
 */
package io.epona.distribution;
