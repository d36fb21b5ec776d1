/**
 * The writes of a topic. Internal: not for applications.
 *
 * <p>{@link io.distsync.internal.write.TopicCalls} creates a {@code Write} for each call, and passes it to {@code TopicWrites}. Start there:
 * its comment tells the life of a write, and names the class for each stage. Labels such as S33 refer to {@code docs/reference/guarantees.md}.
 */
@NullMarked
package io.distsync.internal.write;

import org.jspecify.annotations.NullMarked;
