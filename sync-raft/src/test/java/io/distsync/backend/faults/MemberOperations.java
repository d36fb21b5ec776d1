package io.distsync.backend.faults;

import io.distsync.Versioned;
import io.distsync.backend.faults.LedgerChecker.LoggedChange;
import io.distsync.backend.raft.RaftStatus;
import io.distsync.backend.raft.StateHash;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;

/** The calls that a test makes on a {@link RaftMemberProcess}. Arguments and results travel as JSON. */
interface MemberOperations {

    /** The state after a call, and whether the call wrote it. */
    record Result(boolean written, Versioned<Ledger> state) {}

    Result update(String topic, String worker, String id);

    Result send(String topic, String id);

    Result compareAndSet(String topic, Version expected, String id);

    Result read(String topic);

    /** Opens a handle and reports all events of its listener. */
    void listen(String topic);

    Versioned<Ledger> view(String topic);

    boolean isCurrent(String topic);

    List<LoggedChange> log(String topic);

    /** Writes an entry with a lease that is never renewed. */
    void putLeased(String key, Duration timeToLive);

    boolean exists(String key);

    /** Appends about this many bytes to the Raft log. */
    void pad(int bytes);

    /** Sets the offset of the member's wall clock. */
    void shiftClock(Duration offset);

    RaftStatus status();

    StateHash stateHash();
}
