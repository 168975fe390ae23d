/** A node's directories: whose they are, their verification, and their replacement by a resync. */
package io.epona.cluster.files;
