/**
 * The service provider interface (SPI) that connects distsync to a store. This page and {@link SyncBackend} are the whole
 * mandatory contract. The package {@code io.distsync.backend.support} has the parts from which to build a backend.
 *
 * <p>A store holds topics. Each topic has keyed entries and a log of changes. The version of the latest change is the
 * <i>head</i> of the topic. Commits and reads of one topic are linearizable. There is no order between topics. A topic
 * needs no declaration: until its first commit, it has no entries, an empty log and the head {@code Version.ABSENT}.
 *
 * <h2>Values</h2>
 *
 * <p>The SPI passes these immutable values. Their constructors check the {@link io.distsync.version.Limits}: 1,024
 * characters in a key, 256 checks and 256 mutations in a commit, and 1,000 entries in a page. A key may be empty and may
 * contain any character, including NUL and lone surrogates.
 *
 * <dl>
 *   <dt>{@link io.distsync.version.Version Version}{@code (epoch, revision, link)}
 *   <dd>Identifies a change, and the position after it. Each change raises the revision by one. {@code isNewerThan}
 *       compares epochs and then revisions, and {@code equals} also compares links. The link is a non-zero hash of the
 *       history up to the change. Readers only compare links, so a store may choose the hash function. {@code ABSENT} is
 *       the version of a missing entry and the position before the first change.
 *   <dt>{@link RequestId}{@code (sender, sequence)}
 *   <dd>Two numbers that identify a commit and all its retries. An expiry has the id {@code NONE}.
 *   <dt>{@link Payload}
 *   <dd>An opaque value. A store saves {@code bytes()} and returns {@code Payload.ofBytes}.
 *   <dt>{@link Entry}{@code (key, payload, version, leaseId)}
 *   <dd>The current value of a key. The lease id is {@code null} if the entry has no lease.
 *   <dt>{@link Selection}
 *   <dd>{@code Keys(keys)} selects the existing entries in the given order. {@code Range(prefix, after, limit, order)}
 *       selects the keys with a prefix, starting behind the optional key {@code after}. Keys sort by UTF-16 code units,
 *       which no database collation does. {@code Selection.none()} selects no key.
 *   <dt>{@link Page}{@code (head, entries, more)}
 *   <dd>The result of a selection. {@code more} is true if the limit cut off a range. {@code Page.NOTHING} is the result
 *       of reading an absent topic, and the selection of a commit with {@code Selection.none()}.
 *   <dt>{@link Check}
 *   <dd>{@code VersionIs(key, version)} passes if the entry has an equal version, or is missing and the version is
 *       {@code ABSENT}. {@code Exists(key)} passes if the entry exists. {@code Fence(name, token)} passes unless the topic
 *       has recorded a newer token under that name.
 *   <dt>{@link LeaseRule}
 *   <dd>The effect of a write on the lease of its entry: {@code Keep}, {@code None} to remove the lease, or {@code Set(id,
 *       ttlMillis)} to replace it.
 *   <dt>{@link Lease}{@code (topic, key, id)}
 *   <dd>Names a lease to renew.
 *   <dt>{@link TopicOptions}{@code (retention, logPayloads, idleMillis)}
 *   <dd>Every commit carries the options of its topic. The log retains a change that is among the last {@code
 *       retention.changes()} or younger than {@code retention.ageMillis()}. Without {@code logPayloads}, the history and
 *       the feed omit payloads. An {@code idleMillis} of {@link Long#MAX_VALUE} means that the topic is never idle.
 *   <dt>{@link History}
 *   <dd>{@code Changes(changes, head)} is a page of the log. {@code Gone(oldest, head)} names the oldest position from which
 *       the log is readable. {@code History.ofAbsentTopic(after)} is the reply for an absent topic.
 *   <dt>{@link BackendInfo}{@code (name, serializes, maxPayloadBytes, unreachableSince, details)}
 *   <dd>The mode's name, whether the store holds bytes, the payload limit of a commit, the start of the current outage or
 *       {@code null}, and facts for operators. {@code BackendInfo.of(name)} has the defaults.
 * </dl>
 *
 * <p>{@link Commit}, {@link Mutation}, {@link CommitResult} and {@link Change} describe their own fields. A backend only
 * passes on a {@link Scope} and a {@link ChangeListener}, because {@code Follower} implements their rules.
 *
 * <h2>Evaluation of a commit</h2>
 *
 * <p>The store performs these steps atomically, for one commit of a topic at a time:
 *
 * <ol>
 *   <li>If the log contains the request id, it returns the original outcomes with a freshly read selection. If the checks
 *       or mutations differ from the original, it rejects the commit instead. The log therefore holds a fingerprint of each
 *       commit and the mutation index of each change.
 *   <li>If the log was trimmed, lost or dropped beyond {@link Commit#known()}, it returns {@link CommitResult.TooOld}.
 *   <li>It adopts the options of the commit, and expires the overdue entries that the commit names.
 *   <li>It evaluates every check. If any check fails, it returns a {@link CommitResult.Conflict} with all failed checks and
 *       the selection. A backend that honours {@linkplain Commit#parts() parts} instead continues without the failed ones.
 *   <li>It rejects the commit if a {@link Mutation.Add} would fail. Otherwise it raises each checked fence to its token.
 *   <li>It applies the mutations in order. Each causes one change with the next revision, except for the deletion of an
 *       absent key.
 *   <li>If there are changes, it logs them with the request id, trims whole commits beyond the retention, and broadcasts
 *       the changes or records that the broadcast is pending.
 *   <li>It reads the selection and returns {@link CommitResult.Committed}.
 * </ol>
 *
 * <h2>Leases, idle topics and epochs</h2>
 *
 * <p>Leases run out by the store's clock. No operation returns or renews an overdue entry; it expires the entry instead. A
 * periodic sweep expires the others, within two sweep intervals. Each expiry is a commit with one change. After a restart,
 * a store may give each lease its whole time to live again, unless the lease {@linkplain LeaseRule.Set#isFixed is fixed}.
 *
 * <p>The sweep also drops a topic that has not been used for {@code idleMillis} and has no subscriber, fence or lease. The
 * next commit creates the topic in a higher epoch, and a commit from before the drop is too old.
 *
 * <p>A store that may have lost commits, for example in a failover, continues in a higher epoch. Versions then keep
 * increasing, and subscribers detect the lost commits by their links.
 *
 * <p>A store with its own wall clock reports it through {@link SyncBackend#readClock()}, so that a node with a wrong clock
 * runs no jobs.
 *
 * <h2>Administration</h2>
 *
 * <p>A backend may offer a {@link StoreAdmin} through {@link SyncBackend#admin()}. The inventory and backups use it to list and
 * inspect topics. A restore uses it to load topics with the versions of another store, so the links of a loaded log can be any
 * 64-bit numbers.
 *
 * <h2>Failures</h2>
 *
 * <p>A backend makes one attempt per call and leaves retries to the caller. A conflict is a result, not a failure. The
 * exception type states whether the attempt may have had an effect. Each type takes a message and an optional cause.
 *
 * <ul>
 *   <li>{@link io.distsync.error.NotAppliedException}: the attempt had no effect. Use the subclass
 *       {@link io.distsync.error.BackendUnavailableException} for a transient cause and
 *       {@link io.distsync.error.RejectedException} if a retry cannot succeed.
 *   <li>{@link io.distsync.error.OutcomeUnknownException}: the store may have applied the commit, for example before
 *       the reply was lost. Retrying the same commit is safe.
 *   <li>{@link IllegalArgumentException} and {@link NullPointerException}: an argument is invalid. The method throws
 *       these exceptions directly, before any I/O. {@code AbstractSyncBackend} performs all these checks.
 * </ul>
 *
 * <p>The test kit ({@code SyncTestKit}) checks the numbered rules of {@code docs/reference/guarantees.md}.
 */
@NullMarked
package io.distsync.backend;

import org.jspecify.annotations.NullMarked;
