/**
 * The feed of changes. The {@code Announcer} sends a {@code Notice} about a new head, and a {@code TopicFeed} turns the notices
 * of one topic into commits for its follower.
 */
@NullMarked
package io.distsync.backend.jdbc.internal.feed;

import org.jspecify.annotations.NullMarked;
