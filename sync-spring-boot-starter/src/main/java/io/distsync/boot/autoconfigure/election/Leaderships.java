package io.distsync.boot.autoconfigure.election;

import io.distsync.boot.LeaderOnly;
import io.distsync.boot.LeadershipGranted;
import io.distsync.boot.LeadershipRevoked;
import io.distsync.boot.SyncLeadership;
import io.distsync.boot.autoconfigure.method.AnnotatedMethods;
import io.distsync.boot.autoconfigure.method.ThreadStack;
import io.distsync.election.Candidacy;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.SmartLifecycle;

/**
 * Joins the elections of all {@link LeaderOnly} methods while the context runs. This bean starts late and stops early,
 * right after the schedulers, so that another node can take over immediately.
 */
final class Leaderships implements SmartLifecycle {

    /*
     * Threads. The container calls start and stop. The monitor guards joining and stopping, so a late call cannot join
     * an election after the stop. Reads need no lock. Each candidacy is closed on its own short-lived thread.
     */

    static final int PHASE = SmartLifecycle.DEFAULT_PHASE - 256;

    private final AnnotatedMethods<LeaderOnly, LeaderMethod> methods;
    private final SyncElections elections;
    private final Duration timeout;
    private final ApplicationEventPublisher events;
    private final Map<String, Participation> participations = new ConcurrentHashMap<>();
    private final @Nullable Leaderships parent;
    private final ThreadStack<LeaderTerm> terms;
    private volatile boolean running;

    /**
     * The participation of this node in one election.
     *
     * @param decided completes when the first leader is known or the wait times out
     */
    private record Participation(Candidacy candidacy, CompletableFuture<Void> decided) {

        Participation(Candidacy candidacy) {
            this(candidacy, candidacy.whenDecided().toCompletableFuture());
        }
    }

    /**
     * Creates the elections of one context.
     *
     * @param timeout how long the first call waits for the first election
     * @param parent the instance of the parent context. Its candidacies are shared, because two candidates of one
     *     process could not both lead.
     */
    Leaderships(
            AnnotatedMethods<LeaderOnly, LeaderMethod> methods,
            SyncElections elections,
            Duration timeout,
            ApplicationEventPublisher events,
            @Nullable Leaderships parent) {
        this.methods = methods;
        this.elections = elections;
        this.timeout = timeout;
        this.events = events;
        this.parent = parent;
        this.terms = parent == null ? new ThreadStack<>() : parent.terms;
    }

    /** The application-facing API. It is a separate bean, so that tests can mock it. */
    record View(Leaderships leaderships) implements SyncLeadership {

        @Override
        public Optional<LeaderTerm> term(String election) {
            return leaderships.term(election);
        }

        @Override
        public LeaderTerm current() {
            return leaderships.terms.mine().stream()
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException("the current thread is not in a @LeaderOnly method"));
        }
    }

    private Optional<LeaderTerm> term(String election) {
        Participation participation = participation(election);
        return participation == null
                ? Optional.empty()
                : participation.candidacy().term();
    }

    private @Nullable Participation participation(String election) {
        Participation local = participations.get(election);
        return local == null && parent != null ? parent.participation(election) : local;
    }

    /**
     * Returns the term like {@link #term}, but first waits for the initial election. Otherwise, an application that has
     * just started could skip a daily job. Also joins the election if the bean was created after startup.
     */
    Optional<LeaderTerm> termForCall(String election) {
        if (running) {
            ensureJoined(election);
        }
        Participation participation = participation(election);
        if (participation != null && !participation.decided().isDone()) {
            awaitDecision(participation);
        }
        return term(election);
    }

    private void awaitDecision(Participation participation) {
        try {
            participation
                    .decided()
                    .completeOnTimeout(null, timeout.toNanos(), TimeUnit.NANOSECONDS)
                    .get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("unexpected failure while waiting for the first election", e);
        }
    }

    @Nullable
    Object invokeInTerm(LeaderTerm term, MethodInvocation call) throws Throwable {
        terms.push(term);
        try {
            return call.proceed();
        } finally {
            terms.pop();
        }
    }

    private void ensureJoined(String election) {
        if (participation(election) == null) {
            synchronized (this) {
                if (running) {
                    Participation unused = participations.computeIfAbsent(election, this::join);
                }
            }
        }
    }

    /**
     * Joins the election. Returns {@code null} if a test has mocked {@link SyncElections}, so this node never leads.
     */
    @SuppressWarnings("ConstantValue")
    private @Nullable Participation join(String election) {
        Candidacy candidacy = elections.join(election, new EventPublishingListener(events));
        return (Object) candidacy == null ? null : new Participation(candidacy);
    }

    @Override
    public void start() {
        running = true;
        methods.all().forEach(method -> ensureJoined(method.election()));
    }

    @Override
    public void stop() {
        List<Candidacy> candidacies;
        synchronized (this) {
            running = false;
            candidacies = participations.values().stream()
                    .map(Participation::candidacy)
                    .toList();
            participations.clear();
        }
        closeInParallel(candidacies);
    }

    /**
     * Closes the candidacies in parallel, because each close waits for the application's listeners and for the store.
     */
    private static void closeInParallel(List<Candidacy> candidacies) {
        List<Thread> closing = new ArrayList<>();
        for (Candidacy candidacy : candidacies) {
            Thread thread = new Thread(candidacy::close, "distsync-leaving-" + candidacy.election());
            thread.setDaemon(true);
            thread.start();
            closing.add(thread);
        }
        try {
            for (Thread thread : closing) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // Closing SyncElections ends the remaining candidacies.
        }
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

    private record EventPublishingListener(ApplicationEventPublisher events) implements LeadershipListener {

        @Override
        public void elected(LeaderTerm term) {
            events.publishEvent(new LeadershipGranted(term));
        }

        @Override
        public void revoked(LeaderTerm term, RevocationReason reason) {
            events.publishEvent(new LeadershipRevoked(term, reason));
        }
    }
}
