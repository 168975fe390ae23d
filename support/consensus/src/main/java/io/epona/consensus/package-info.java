/**
 * Corrects Aeron Cluster where it deviates from Raft. The build opens Aeron's classes for inheritance, and makes it
 * create the subclasses here. {@code Correction} lists the rules, and {@code CorrectedContext} launches a consensus
 * module that follows them. The manual's page on consensus has the reasons. This is no API for applications.
 */
package io.epona.consensus;
