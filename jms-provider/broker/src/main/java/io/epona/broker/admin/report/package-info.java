/**
 * The monitoring reports, and the handler that pages through them. Start at
 * {@link io.epona.broker.admin.report.ReportRequestHandler}. Event loop only.
 */
package io.epona.broker.admin.report;
