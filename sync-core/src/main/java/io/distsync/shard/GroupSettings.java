package io.distsync.shard;

/** The validated arguments with which a member joins. */
record GroupSettings(Member member, ShardOptions options, Fences fences, ShardListener listener) {}
