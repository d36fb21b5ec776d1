package io.distsync.boot.autoconfigure.declared;

import io.distsync.SyncTopic;

/** Annotated state types of each supported kind. */
public final class Declared {

    private Declared() {}

    @SyncTopic("as-nested")
    record Nested() {}
}

@SyncTopic("as-record")
record AsRecord() {}

@SyncTopic("as-interface")
interface AsInterface {}

/** Does not inherit the topic of its interface. */
record Implementing() implements AsInterface {}
