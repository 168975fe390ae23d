/** The recent history of message rates, depth and fsync latency, which the console charts. Event loop only. */
package io.epona.broker.admin.metrics;
