package io.distsync.backend.raft;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.Change;
import io.distsync.backend.Turns;
import io.distsync.backend.raft.internal.state.Command;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The replicated state as a {@link StoreClient} uses it. All methods are thread-safe and do not block. */
interface Store {

    /** Receives the feed on the event loop. Between a connect and the next disconnect, the feed has no gaps. */
    interface Feed {

        void onConnected();

        void onDisconnected();

        void onChanges(String topic, List<Change> changes);

        void onDropped(String topic);

        boolean follows(String topic);
    }

    /** Runs a command through the log. */
    <R> CompletionStage<R> write(Command<R> command);

    /** Completes with a state that contains every write that completed before this call. */
    CompletionStage<ReadBarrier.Current> current();

    /** Runs a long read on another thread than the event loop, where it would delay the results of commits. */
    <R> CompletionStage<R> scan(Supplier<R> read);

    /** Reads the wall clock that a majority of the voters vouches for; see {@link ClockRule}. */
    CompletionStage<Optional<Instant>> readClock();

    /** Attaches a feed, which then receives the connection state unless the member is still starting. */
    void attach(Feed feed);

    void detach(Feed feed);

    Optional<Turns> turns();

    EventLoop loop();

    BackendInfo info();
}
