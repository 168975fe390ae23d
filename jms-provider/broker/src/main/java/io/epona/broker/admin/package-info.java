/** Administrative requests and monitoring reports. */
package io.epona.broker.admin;
