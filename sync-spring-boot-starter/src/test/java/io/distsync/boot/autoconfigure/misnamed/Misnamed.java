package io.distsync.boot.autoconfigure.misnamed;

import io.distsync.SyncTopic;

/** A state type with an invalid topic name. */
@SyncTopic("a b")
public record Misnamed() {}
