package io.distsync.election;

import io.distsync.lease.FencingToken;
import io.distsync.lease.KeptLease;
import io.distsync.log.Text;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A term of a local candidate. */
final class Term implements LeaderTerm {

    /*
     * Threads. Any thread may use the term, and the candidate's mailbox ends it. The monitor guards the reason and the
     * callbacks, and is never held during a callback.
     */

    private final SyncElections elections;
    private final String election;
    private final Version version;

    private @Nullable KeptLease lease;

    private @Nullable RevocationReason endReason;
    private final List<Consumer<RevocationReason>> callbacks = new ArrayList<>(0);

    Term(SyncElections elections, String election, Version version) {
        this.elections = elections;
        this.election = election;
        this.version = version;
    }

    void hold(KeptLease value) {
        lease = value;
    }

    KeptLease lease() {
        return Objects.requireNonNull(lease);
    }

    Version version() {
        return version;
    }

    /** Records the end of the term and starts the callbacks. Must be called only once. */
    void end(RevocationReason reason) {
        List<Consumer<RevocationReason>> waiting;
        synchronized (this) {
            endReason = reason;
            waiting = List.copyOf(callbacks);
            callbacks.clear();
        }
        waiting.forEach(callback -> elections.runCallback(() -> callback.accept(reason)));
    }

    /** Returns the reason passed to {@link #end}, or {@code null} before that call. */
    synchronized @Nullable RevocationReason endReason() {
        return endReason;
    }

    @Override
    public String election() {
        return election;
    }

    @Override
    public FencingToken token() {
        return FencingToken.of(version);
    }

    @Override
    public boolean isValid() {
        return lease().isValid();
    }

    @Override
    public Duration remaining() {
        return lease().remaining();
    }

    @Override
    public void onLost(Consumer<RevocationReason> callback) {
        RevocationReason reason;
        synchronized (this) {
            reason = endReason;
            if (reason == null) {
                callbacks.add(callback);
                return;
            }
        }
        elections.runCallback(() -> callback.accept(reason));
    }

    @Override
    public String toString() {
        return "term of election '" + Text.printable(election) + "', token " + token();
    }
}
