/**
 * Checks that confirmations wait for real fsyncs. A killed process leaves the page cache intact, and the simulations
 * replace the file system, so neither notices a missing system call.
 */
package io.epona.system.fsync;
