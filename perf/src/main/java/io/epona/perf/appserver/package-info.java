/**
 * Measures one Jakarta EE application in WildFly, on Epona and on Artemis. Start with {@link
 * io.epona.perf.appserver.AppServerBenchmark}.
 */
package io.epona.perf.appserver;
