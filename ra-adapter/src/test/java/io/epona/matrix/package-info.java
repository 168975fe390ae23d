/**
 * The Arquillian container for the suite in {@code io.epona.arquillian}: any of the application servers, set up by the
 * commands on its page of the manual. Start with {@link io.epona.matrix.Testbed}.
 */
package io.epona.matrix;
