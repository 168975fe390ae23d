package io.epona.testing.scenario;

/**
 * One step of a run. Its arguments are drawn from its own seed and from the state that it meets, so every sublist of a run can be
 * run, too.
 */
record Operation(OperationKind kind, long seed) {}
