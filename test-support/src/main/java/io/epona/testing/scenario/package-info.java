/** Generates operations from a seed, runs them against a broker and the reference model, and shrinks those that fail. */
package io.epona.testing.scenario;
