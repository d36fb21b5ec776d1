package io.distsync.election;

import io.distsync.internal.context.GrantScopes;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.lease.LeasedEntry;
import io.distsync.lease.Fence;
import io.distsync.lease.FencingToken;
import io.distsync.lease.LossReason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A term of a local candidate. */
final class Term implements LeaderTerm, GrantScopes.Granted {

    /* Threads. Any thread may use the term, and the candidate's mailbox ends it. */

    private final SyncElections elections;
    private final String election;
    private final String topicName;
    private final GrantScopes.Grant grant;
    private final LeasedEntry<StoredCandidate> entry;

    private final CompletableFuture<RevocationReason> ended = new CompletableFuture<>();

    /** Creates a term that becomes valid when the put of its {@link #entry} is applied. */
    Term(
            SyncElections elections,
            String election,
            ElectionTopic topic,
            BiConsumer<Term, RevocationReason> onLeaseLost) {
        this.elections = elections;
        this.election = election;
        this.topicName = topic.name();
        this.grant = elections.runtime().newGrant();
        entry = topic.newEntry(Succession.LEADER, loss -> onLeaseLost.accept(this, revocationReason(loss)));
    }

    private static RevocationReason revocationReason(LossReason loss) {
        return loss == LossReason.GONE ? RevocationReason.GONE : RevocationReason.EXPIRED;
    }

    LeasedEntry<StoredCandidate> entry() {
        return entry;
    }

    /** Records the end of the term and starts the callbacks. Must be called only once. */
    void end(RevocationReason reason) {
        ended.complete(reason);
    }

    /** Returns the reason passed to {@link #end}, or {@code null} before that call. */
    @Nullable
    RevocationReason endReason() {
        return ended.getNow(null);
    }

    @Override
    public GrantScopes.Section orderReads() {
        return grant.enter(entry.ttl(), this::isValid);
    }

    @Override
    public String election() {
        return election;
    }

    @Override
    public FencingToken token() {
        return FencingToken.of(entry.version());
    }

    @Override
    public Fence fence() {
        return Fence.of(topicName, token());
    }

    @Override
    public boolean isValid() {
        return entry.isValid() && !ended.isDone();
    }

    @Override
    public Duration remaining() {
        return ended.isDone() ? Duration.ZERO : entry.remaining();
    }

    @Override
    public void onLost(Consumer<RevocationReason> callback) {
        var unused = ended.thenAccept(reason -> elections.runCallback(() -> callback.accept(reason)));
    }

    @Override
    public String toString() {
        return "term of election '" + Text.printable(election) + "', token " + token();
    }
}
