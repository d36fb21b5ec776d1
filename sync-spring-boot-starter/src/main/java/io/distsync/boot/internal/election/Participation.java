package io.distsync.boot.internal.election;

import io.distsync.boot.LeadershipGranted;
import io.distsync.boot.LeadershipRevoked;
import io.distsync.boot.internal.method.RunningWork;
import io.distsync.election.Candidacy;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;

/**
 * The participation of this node in one election.
 *
 * @param decided completes when the first leader is known or the wait times out
 * @param work the running calls and event listeners
 * @param onElected callbacks that run at the start of each term
 */
record Participation(Candidacy candidacy, CompletableFuture<Void> decided, RunningWork work, List<Runnable> onElected) {

    /**
     * Joins the election. Returns {@code null} if a test has mocked {@link SyncElections}, so this node never leads.
     */
    @SuppressWarnings("ConstantValue")
    static @Nullable Participation join(
            SyncElections elections, String election, ApplicationEventPublisher events, Runnable onElected) {
        Listener listener = new Listener(events, new RunningWork(), new CopyOnWriteArrayList<>(List.of(onElected)));
        Candidacy candidacy = elections.join(election, listener);
        return (Object) candidacy == null
                ? null
                : new Participation(
                        candidacy,
                        candidacy.whenDecided().toCompletableFuture(),
                        listener.work(),
                        listener.onElected());
    }

    /** Waits for the initial election. Otherwise, an application that has just started could skip a daily job. */
    void awaitDecision(Duration timeout) {
        try {
            decided.completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS)
                    .get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("unexpected failure while waiting for the first election", e);
        }
    }

    /** Ends the term, and waits for the running work and for the store. */
    void leave() {
        candidacy.close();
        CompletableFuture<Void> ended = work.whenEnded();
        if (!ended.isDone()) {
            ended.join();
            candidacy.close(); // The first call has stopped waiting for the hand-over.
        }
    }

    private record Listener(ApplicationEventPublisher events, RunningWork work, List<Runnable> onElected)
            implements LeadershipListener {

        @Override
        public void elected(LeaderTerm term) {
            onElected.forEach(Runnable::run);
            publish(new LeadershipGranted(term));
        }

        /** Delays the successor of a closing node until the running calls have ended. */
        @Override
        public void revoked(LeaderTerm term, RevocationReason reason) {
            try {
                publish(new LeadershipRevoked(term, reason));
            } finally {
                if (reason == RevocationReason.CLOSED) {
                    work.whenEnded().join();
                }
            }
        }

        private void publish(Object event) {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            work.add(ended);
            try {
                events.publishEvent(event);
            } finally {
                ended.complete(null);
            }
        }
    }
}
