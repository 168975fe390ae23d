/**
 * Asynchronous logging for the code that runs inside an application: client, journal and broker. An appender is
 * application code, and may itself wait for Epona. Also the text of file errors. Not public API.
 */
package io.epona.logging;
