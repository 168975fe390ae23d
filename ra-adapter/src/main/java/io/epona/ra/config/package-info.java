/** Connection parameters and property values that the other packages of the adapter share. Not public API. */
package io.epona.ra.config;
