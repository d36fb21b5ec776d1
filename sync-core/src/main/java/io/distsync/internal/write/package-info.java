/**
 * The calls to the store: writes, linearizable reads and lease renewals. Internal: not for applications.
 *
 * <p>A write passes through these classes, and no class refers to an earlier one:
 *
 * <ol>
 *   <li>{@link io.distsync.internal.write.TopicCalls}, the only public type, creates an operation.
 *   <li>{@code UpdatePipeline} queues the operation and forms batches. Its comment tells the life of a write.
 *   <li>{@code CommitAttempt} commits one batch, and retries as {@code CommitState} decides. {@code KeyLines} keeps the writes that must wait.
 *   <li>{@code CommitPlanner} supplies the cached entries. {@code Drafting} applies the batch to them, which yields a {@code Draft}.
 *   <li>{@code Operation} holds the outcome of one call, and wakes the caller.
 *   <li>{@code TopicClient} sends each request to the backend.
 * </ol>
 */
@NullMarked
package io.distsync.internal.write;

import org.jspecify.annotations.NullMarked;
