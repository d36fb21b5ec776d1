package io.distsync.event;

import io.distsync.election.Candidacy;
import io.distsync.election.CandidateOptions;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.lease.FencingToken;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * This node's part in a projection, from one start to the next stop. It leaves the election only after its projector
 * has returned, so the lease is renewed while a handler runs.
 */
final class ProjectionRun<E> implements LeadershipListener {

    /*
     * Threads. The projector runs on the election's callback thread for a whole term, or on a thread of the event store
     * for a read model in memory. The monitor orders its start with the stop, and is never held while waiting.
     */

    private static final FencingToken NO_TOKEN = new FencingToken(0, 0);

    /** Exceeds the priority of every unversioned candidate. */
    private static final int VERSIONED_PRIORITY = Integer.MAX_VALUE - ProjectionOptions.MAX_VERSION;

    /** The work for which a node is a candidate. */
    enum Role {
        /** Writes the active generation and the rebuilds that operators request. */
        OWNER,
        /** Builds the generation of a higher version. */
        UPGRADER
    }

    private final ProjectionDefinition<E> definition;
    private final ProjectionControl control;
    private final SyncElections elections;
    private final Role role;
    private CompletableFuture<Void> idle = CompletableFuture.completedFuture(null);
    private @Nullable Candidacy candidacy;
    private volatile boolean stopped;

    ProjectionRun(ProjectionDefinition<E> definition, ProjectionControl control, SyncElections elections, Role role) {
        this.definition = definition;
        this.control = control;
        this.elections = elections;
        this.role = role;
    }

    Role role() {
        return role;
    }

    /** Starts after the previous run has ended, because its handler may still be running. */
    synchronized void startAfter(CompletableFuture<Void> previous) {
        idle = previous;
        if (previous.isDone()) {
            join();
        } else {
            var unused = previous.thenRun(this::join);
        }
    }

    private synchronized void join() {
        if (stopped) {
            return;
        }
        if (definition.model().isShared()) {
            candidacy = elections.join(
                    role == Role.OWNER ? definition.election() : definition.upgradeElection(), options(), this);
        } else {
            definition.events().threads().execute(() -> project(NO_TOKEN, () -> true));
        }
    }

    /** The highest version leads, and displaces a lower version immediately. */
    private CandidateOptions options() {
        return definition.version() == 1
                ? elections.defaults()
                : elections
                        .defaults()
                        .withPriority(VERSIONED_PRIORITY + definition.version())
                        .withFailBack(Duration.ZERO);
    }

    /** Returns a future that completes when the projector has returned and this node has left the election. */
    synchronized CompletableFuture<Void> stop() {
        stopped = true;
        control.wake();
        Candidacy joined = candidacy;
        return joined == null
                ? idle
                : idle.thenRunAsync(joined::close, definition.events().threads());
    }

    @Override
    public void elected(LeaderTerm term) {
        term.onLost(reason -> control.wake());
        project(term.token(), term::isValid);
    }

    @Override
    public void revoked(LeaderTerm term, RevocationReason reason) {
        control.show(null);
    }

    private void project(FencingToken token, BooleanSupplier leads) {
        CompletableFuture<Void> returned = new CompletableFuture<>();
        synchronized (this) {
            if (stopped) {
                return;
            }
            idle = returned;
        }
        EventLog<E> events = definition.events();
        try {
            BooleanSupplier validity = () -> !stopped && !events.isClosed() && leads.getAsBoolean();
            WriterTerm<E> writerTerm = new WriterTerm<>(definition, control, token, validity);
            events.work().run(role == Role.OWNER ? new Projector<>(writerTerm) : new Upgrader<>(writerTerm));
        } finally {
            returned.complete(null);
        }
    }
}
