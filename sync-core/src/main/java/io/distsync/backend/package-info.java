/**
 * The service provider interface (SPI) that connects distsync to a store.
 *
 * <p>A store holds topics. Each topic has keyed {@linkplain Entry entries} and a log of {@linkplain Change changes}.
 * The version of the latest change is the <i>head</i> of the topic. Commits and reads of one topic are linearizable.
 * There is no order between topics.
 *
 * <h2>Operations</h2>
 *
 * <p>A backend implements the five operations of {@link SyncBackend}. They are thread-safe and never block.
 *
 * <ul>
 *   <li>{@link SyncBackend#read read} returns the entries of a {@link Selection} and the head.
 *   <li>{@link SyncBackend#commit commit} applies a {@link Commit} completely or not at all.
 *   <li>{@link SyncBackend#history history} returns the changes after a position, in complete commits.
 *   <li>{@link SyncBackend#follow follow} delivers the snapshot and the changes of a {@link Scope} to a
 *       {@link ChangeListener}, in order. It reports changes that are no longer available as a reset.
 *   <li>{@link SyncBackend#keepAlive keepAlive} renews {@linkplain Lease leases} and returns the leases that no longer
 *       exist.
 * </ul>
 *
 * <p>The store also sweeps periodically for entries whose lease has run out. Each expiry is a change with its own
 * revision. No read returns such an entry, even before the sweep.
 *
 * <h2>Evaluation of a commit</h2>
 *
 * <p>The store performs these steps atomically:
 *
 * <ol>
 *   <li>If it remembers the {@link RequestId}, it returns the original outcome with a freshly read selection. If the
 *       content differs from the original commit, it rejects the commit instead.
 *   <li>If its request memory does not reach back to {@link Commit#known()}, it returns {@link CommitResult.TooOld}.
 *   <li>It expires the entries that the commit accesses if their lease has run out.
 *   <li>It evaluates every {@link Check}. If any check fails, it returns a {@link CommitResult.Conflict} with all
 *       failed checks and the selection.
 *   <li>It rejects the commit if a {@link Mutation.Add} would fail.
 *   <li>It raises the fences and applies each {@link Mutation} in order. Each mutation that has an effect uses one
 *       revision.
 *   <li>If there are changes, it logs them, remembers the request id and broadcasts them, or records that the
 *       broadcast is pending.
 *   <li>It reads the selection and returns {@link CommitResult.Committed}.
 * </ol>
 *
 * <h2>Failures</h2>
 *
 * <p>A backend makes one attempt per call and leaves retries to the caller. A conflict is a result, not a failure. The
 * exception type states whether the attempt may have had an effect:
 *
 * <ul>
 *   <li>{@link io.distsync.error.NotAppliedException}: the attempt had no effect. Use the subclass
 *       {@link io.distsync.error.BackendUnavailableException} for a transient cause and
 *       {@link io.distsync.error.RejectedException} if a retry cannot succeed.
 *   <li>{@link io.distsync.error.OutcomeUnknownException}: the store may have applied the commit, for example before
 *       the reply was lost. Retrying the same commit is safe.
 *   <li>{@link IllegalArgumentException} and {@link NullPointerException}: an argument is invalid. The method throws
 *       these exceptions directly, before any I/O.
 * </ul>
 *
 * <h2>Implementing a backend</h2>
 *
 * <p>In {@code io.distsync.backend.support}, {@code TopicStore} is the reference implementation of the commit rules,
 * and {@code Follower} drives a subscription over a feed that may lose, repeat or reorder changes. To test a backend,
 * extend {@code SyncBackendConformance} and {@code SyncServiceConformance}. They check the numbered rules of
 * {@code docs/reference/guarantees.md}.
 */
@NullMarked
package io.distsync.backend;

import org.jspecify.annotations.NullMarked;
