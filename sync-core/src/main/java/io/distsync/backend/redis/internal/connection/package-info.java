/**
 * The connections to Redis. A {@code Topology} finds the {@code Server} of a slot, which keeps a session open and runs
 * scripts on it.
 */
@NullMarked
package io.distsync.backend.redis.internal.connection;

import org.jspecify.annotations.NullMarked;
