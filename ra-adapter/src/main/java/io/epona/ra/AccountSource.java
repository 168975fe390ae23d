package io.epona.ra;

/** Supplies the default broker URI and credentials to components that do not set their own. */
interface AccountSource {
    Account account();
}
