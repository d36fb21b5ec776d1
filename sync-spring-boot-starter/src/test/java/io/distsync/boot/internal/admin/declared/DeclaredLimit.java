package io.distsync.boot.internal.admin.declared;

import io.distsync.SyncTopic;

/** A type that only its annotation connects with a topic. */
@SyncTopic("declared_limit")
public record DeclaredLimit(int requests) {}
