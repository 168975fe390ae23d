/**
 * Measures isolation: how much a full destination, a slow consumer or a large message delays a bystander, a client that
 * does not depend on it. Start with {@link io.epona.perf.isolation.IsolationBenchmark}.
 */
package io.epona.perf.isolation;
