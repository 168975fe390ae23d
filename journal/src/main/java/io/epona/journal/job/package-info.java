/**
 * What happens when a background job fails: it pauses, tries again, and is reported if the failure lasts.
 *
 * <p>Start with {@link io.epona.journal.job.JobRetry}.
 */
package io.epona.journal.job;
