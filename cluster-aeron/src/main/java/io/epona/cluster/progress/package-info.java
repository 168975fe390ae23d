/** Evidence that replication works: the followers' acknowledgements, and echoes of full-size datagrams. */
package io.epona.cluster.progress;
