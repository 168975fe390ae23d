/**
 * The application that the benchmark deploys. It names no provider, and runs only in the server, so the harness refers
 * to its classes by name.
 */
package io.epona.perf.appserver.application;
