/**
 * The writes of a topic. Internal: not for applications.
 *
 * <p>Two types are public. {@link io.distsync.internal.write.TopicCalls} turns a call into a {@code Write}.
 * {@link io.distsync.internal.write.BulkWrite} splits a call on many entries into several writes.
 *
 * <p>Start at {@code TopicWrites}, which receives every write. Its comment names the class for each stage of a write,
 * and ADR 0006 gives the reasons. Labels such as S33 refer to {@code docs/reference/guarantees.md}.
 */
@NullMarked
package io.distsync.internal.write;

import org.jspecify.annotations.NullMarked;
