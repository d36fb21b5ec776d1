/**
 * The local views of topics and their listeners. Internal: not for applications.
 *
 * <p>{@link io.distsync.internal.read.TopicViews} opens handles and subscriptions. The backend passes each change to a {@code
 * Replica}, which updates its {@code ReplicaState} and publishes the change through its {@code StateHub} and {@code MapHub}. A {@code
 * ListenerTask} then calls the application on a thread of the dispatcher.
 */
@NullMarked
package io.distsync.internal.read;

import org.jspecify.annotations.NullMarked;
