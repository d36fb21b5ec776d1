/**
 * Building blocks for implementations of {@link io.distsync.backend.SyncBackend}. Applications do not use this package.
 * A backend needs at most three of its classes, and only their Javadoc:
 *
 * <ul>
 * <li>{@link io.distsync.backend.support.Follower} implements {@code follow} on top of the backend's own {@code read}
 * and {@code history}. Create one for each subscription.
 * <li>{@link io.distsync.backend.support.SubscriberIndex} routes each commit from the feed to the followers. Create one
 * for each topic with subscriptions.
 * <li>{@link io.distsync.backend.support.TopicStore} implements the other four operations in memory. A backend on a
 * database cannot embed it, but implements the rules that its Javadoc lists.
 * </ul>
 *
 * <p>The feed may be unreliable, because followers repair it from the log. The simplest feed carries no changes at all.
 * With PostgreSQL, for example, a commit can send the new head through {@code NOTIFY}, and each node passes that head
 * to {@code Follower.head}. Also poll the head periodically, because no later message reveals that the last one was
 * lost.
 *
 * <p>{@code Follower} and {@code TopicStore} keep their public signatures between releases. The remaining public
 * classes encode keys, versions and headers for stores that hold bytes.
 */
@NullMarked
package io.distsync.backend.support;

import org.jspecify.annotations.NullMarked;
