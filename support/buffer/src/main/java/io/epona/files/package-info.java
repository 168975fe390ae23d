/** Decides for all modules whether a file is absent; see {@link io.epona.files.FileStatus}. Not public API. */
package io.epona.files;
