/**
 * A WildFly extension that gives {@code @JMSDestinationDefinition} and {@code @JMSConnectionFactoryDefinition} to
 * Epona.
 *
 * <p>WildFly assigns a definition without {@code resourceAdapter} to its own broker. For another adapter it demands a
 * {@code className}, drops {@code destinationName}, and starts a second instance of the adapter without its
 * configuration.
 *
 * <p>Start with {@code WildFlyJmsDefinitionProcessor}.
 */
package io.epona.wildfly;
