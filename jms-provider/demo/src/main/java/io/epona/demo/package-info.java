/**
 * The failover demo, and the workers and brokers that the system tests share with it. Entry type: {@link
 * io.epona.demo.FailoverDemo}. Each worker has its own thread and connection.
 *
 * <p>Start with {@link io.epona.demo.FailoverDemo} and {@code DemoWorkload}.
 */
package io.epona.demo;
