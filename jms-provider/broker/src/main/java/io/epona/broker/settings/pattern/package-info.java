/**
 * Matching of many patterns and many names: {@link io.epona.broker.settings.pattern.PatternTree} finds the patterns of
 * a name, and {@link io.epona.broker.settings.pattern.NameTable} the names of a pattern. Not part of the public API.
 */
package io.epona.broker.settings.pattern;
