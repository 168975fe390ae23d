/** The sockets between nodes: waiting for them, TLS on the TCP port, and encryption of Aeron's datagrams. */
package io.epona.cluster.net;
