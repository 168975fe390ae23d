package io.epona.ra.config;

/** Supplies the default broker URI and credentials to components that do not set their own. */
public interface ConnectionParametersSource {
    ConnectionParameters parameters();
}
