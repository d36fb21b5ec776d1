/**
 * The toolkit for implementing a {@link io.distsync.backend.SyncBackend}. Applications do not use this package. Its public
 * types keep their signatures between releases, and their Javadoc is sufficient to use them.
 *
 * <h2>Every backend</h2>
 *
 * <ul>
 *   <li>{@link AbstractSyncBackend} validates the calls and handles closing.
 *   <li>{@link Follower} implements the subscriptions to one topic on top of the backend's own {@code read} and {@code history}.
 *   <li>{@link SubscriberIndex} routes the feed of one topic to its followers.
 * </ul>
 *
 * <p>The feed may be unreliable, because followers repair it from the log. The simplest feed carries no changes at all.
 * With PostgreSQL, for example, a node can send new heads through {@code NOTIFY}, and each node passes them to {@link
 * Follower#head}. Also poll the heads periodically, because no later message reveals that the last one was lost.
 *
 * <p>Take the time from {@code TimeSource.epochMillis()} and run timers with {@code Scheduler.schedule(task, delay)}, so that
 * tests can replace both. {@code TimeSource.system()} and {@code Scheduler.threaded(name)} create the real ones. A scheduled
 * task must not block, so run a blocking client such as JDBC on an executor of its own.
 *
 * <h2>A backend with its state in memory</h2>
 *
 * <ul>
 *   <li>{@link TopicStore} implements the commit rules, reads, the log and the leases of one topic. {@link TopicImage} is its
 *       snapshot.
 *   <li>{@link TopicStores} creates the topics, lists those that need sweeps, and drops idle ones.
 * </ul>
 *
 * <h2>A backend on a database</h2>
 *
 * <p>Such a backend evaluates a commit inside the database, because each further round trip holds the topic's lock for longer.
 * It can use the same functions as {@code TopicStore}:
 *
 * <ul>
 *   <li>{@link MutationRules} computes the keys, the number of changes and the sums of a commit.
 *   <li>{@link CommitFingerprint} distinguishes a retry from another commit with the same request id.
 *   <li>{@link HashChain} computes links.
 *   <li>{@link Epochs} chooses the epoch of a new topic, and the epoch after a failover.
 *   <li>{@link KeyRange} computes the bounds of a prefix.
 * </ul>
 *
 * <p>{@link KeyEncoding#encode} converts a key to bytes that sort in the required order, with at most three bytes for each
 * character. {@link KeyEncoding#decode} reverses this, or throws a {@link MalformedDataException}.
 */
@NullMarked
package io.distsync.backend.support;

import org.jspecify.annotations.NullMarked;
