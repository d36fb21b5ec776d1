package io.distsync.backend.faults;

import io.distsync.Versioned;
import io.distsync.backend.faults.LedgerChecker.LoggedChange;
import io.distsync.backend.raft.RaftStatus;
import io.distsync.backend.raft.StateHash;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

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

    /** Returns whether this process has had a turn in the topic. */
    boolean hasHadTurn(String topic);

    List<LoggedChange> log(String topic);

    /** Writes an entry with a lease that is never renewed. */
    void putLeased(String key, Duration timeToLive);

    boolean exists(String key);

    /** Appends about this many bytes to the Raft log. */
    void pad(int bytes);

    /** Sets the offset of the member's wall clock. */
    void shiftClock(Duration offset);

    /** Moves the member's monotonic clock forward. */
    void advanceClock(Duration step);

    /** Returns the clock of the store, or {@code null} if the store reports none. */
    @Nullable
    Instant readClock();

    void addMember(String name, String address);

    void transferLeadership(String name);

    /** Returns the state of each member in the inventory, in the order of their names. */
    List<String> memberStates();

    /** Writes a backup, and returns the number of its entries. */
    long backUp(String file);

    void raiseEpoch(long minimum);

    void removeTopic(String topic);

    /** Makes the commits of a {@link StoredSample} and returns their outcomes. A second call retries them. */
    List<String> writeSample(String name);

    StoredSample.Contents readSample(String name);

    /** Returns whether the topic of a sample accepts a write with a fencing token of this revision. */
    boolean writeFenced(String name, long revision);

    /** Renews the lease of an entry of a sample, and returns whether the lease still existed. */
    boolean renew(String name, String key);

    /** Returns the jar or directory from which the process has loaded a module. */
    String location(Release.Library library);

    RaftStatus status();

    StateHash stateHash();
}
