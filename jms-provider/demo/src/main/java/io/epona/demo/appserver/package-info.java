/**
 * Runs the sample application in WildFly, for {@code epona demo --server} and the resource adapter's tests.
 * Entry type: {@link io.epona.demo.appserver.OrderProcessingScenario}.
 */
package io.epona.demo.appserver;
