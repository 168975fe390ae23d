/** {@code epona journal}: commands that inspect, repair, export and import journals. */
package io.epona.server.journal;
