/**
 * What the model-based test can ask of a broker, in terms that do not depend on how the broker is reached. One implementation
 * speaks the wire protocol to a simulated core, another uses the JMS client and a broker process.
 */
package io.epona.testing.driver;
