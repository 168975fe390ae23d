/**
 * The HTTP server: authentication, routing and error responses. Entry type:
 * {@link io.epona.server.http.ManagementHttpServer}. Handlers use the broker as in-VM clients, so the broker's event
 * loop does not depend on this package.
 */
package io.epona.server.http;
