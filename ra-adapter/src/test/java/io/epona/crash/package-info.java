/**
 * A fault-injecting resource adapter, which takes part in transactions and halts the server during a two-phase commit.
 * Start with {@link io.epona.crash.CrashResource}.
 */
package io.epona.crash;
