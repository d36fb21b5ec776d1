/**
 * The local views of topics and their listeners. Internal: not for applications.
 *
 * <p>{@link io.distsync.internal.read.TopicViews} opens handles and subscriptions. The backend passes each change to a {@code View},
 * which keeps immutable {@code Contents}. The {@code ViewGroup} publishes the views of a topic together. Each consumer then polls its
 * {@code ViewCursor} on a thread of the dispatcher.
 */
@NullMarked
package io.distsync.internal.read;

import org.jspecify.annotations.NullMarked;
