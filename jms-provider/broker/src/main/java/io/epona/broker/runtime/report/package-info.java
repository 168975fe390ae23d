/**
 * The framework for monitoring reports: a {@link io.epona.broker.runtime.report.Report} fills a {@link
 * io.epona.broker.runtime.report.ReportPageBuilder} on the event loop, a few rows at a time.
 */
package io.epona.broker.runtime.report;
