package io.distsync.shard;

/** The validated arguments with which a member joins. */
record GroupSettings(ShardMember member, ShardOptions options, Fences fences, ShardListener listener) {}
