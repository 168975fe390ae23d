/** The embeddable broker. Entry type: {@link io.epona.broker.EponaBroker}. */
package io.epona.broker;
