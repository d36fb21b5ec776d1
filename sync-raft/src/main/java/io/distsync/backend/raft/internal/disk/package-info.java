/**
 * The files of a member, their recovery, and the settings and identity with which a member opens them. Start at
 * {@code MemberDirectory}.
 */
@NullMarked
package io.distsync.backend.raft.internal.disk;

import org.jspecify.annotations.NullMarked;
