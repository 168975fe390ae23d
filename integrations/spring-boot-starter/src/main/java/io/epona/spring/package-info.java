/**
 * Auto-configuration for Spring Boot 3.5 and 4. One jar serves both, so Boot classes that moved in version 4 are
 * referred to by name, or from a configuration class that is conditional on them.
 *
 * <p>Start with {@link io.epona.spring.EponaAutoConfiguration}.
 */
package io.epona.spring;
