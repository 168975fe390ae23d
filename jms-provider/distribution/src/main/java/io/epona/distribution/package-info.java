/** Build-time generators for the files of an installation. They are single-threaded, and not installed themselves. */
package io.epona.distribution;
