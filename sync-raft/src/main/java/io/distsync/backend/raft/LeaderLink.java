package io.distsync.backend.raft;

import java.util.concurrent.CompletionStage;

/** A member's access to the current leader, which may be the member itself. */
interface LeaderLink {

    /** Returns this member's current term. */
    long term();

    /** Sends a request to the leader without blocking. The stage never fails, but it may never complete. */
    CompletionStage<Reply> send(Request request);
}
