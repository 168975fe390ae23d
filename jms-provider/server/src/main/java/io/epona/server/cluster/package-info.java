/**
 * The command {@code epona cluster}.
 *
 * <p>Start with {@code ClusterStatusCommand}.
 */
package io.epona.server.cluster;
