/**
 * The local views of topics and their listeners. Internal: not for applications.
 *
 * <p>Read the implementation in this order:
 *
 * <ol>
 *   <li>{@link io.distsync.internal.read.TopicViews} opens handles and subscriptions.
 *   <li>{@code View} receives each change from the backend, and keeps immutable {@code Contents}. A {@code Load} builds the first ones.
 *   <li>{@code SharedView} lays the node's own results over them as {@code OwnWrites}, and handles read its {@code Display}.
 *   <li>{@code ViewGroup} publishes the views of a topic together.
 *   <li>{@code ViewCursor} gives a consumer each {@code Step}, which its {@code Route} finds in the {@code Buffer} or in the log.
 *   <li>{@code ListenerTask} polls a cursor on a thread of the dispatcher.
 * </ol>
 */
@NullMarked
package io.distsync.internal.read;

import org.jspecify.annotations.NullMarked;
