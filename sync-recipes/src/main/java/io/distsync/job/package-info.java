/**
 * Scheduled jobs that run once in the cluster and survive crashes. Start with {@link io.distsync.job.SyncJobs}.
 *
 * <p>All jobs share one topic, whose entries {@code StoredJobEntry} lists. {@code JobRule} makes every decision. {@code
 * JobDriver} waits for the next decision, and a {@code JobAttempt} claims a due time, calls the task and records the outcome.
 */
@NullMarked
package io.distsync.job;

import org.jspecify.annotations.NullMarked;
