package io.distsync.boot.internal.election;

import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncLeadership;
import io.distsync.boot.internal.AbstractLifecycle;
import io.distsync.boot.internal.method.AnnotatedMethods;
import io.distsync.boot.internal.method.Ownership;
import io.distsync.boot.internal.method.RunningWork;
import io.distsync.boot.internal.method.ThreadStack;
import io.distsync.election.LeaderTerm;
import io.distsync.election.SyncElections;
import io.distsync.internal.concurrent.ShutdownDeadline;
import io.distsync.internal.context.GrantScopes;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Joins the elections of all {@link LeaderOnly} methods while the context runs. This bean starts late and stops before
 * the web server and the schedulers, so that another node can take over as soon as the running calls have ended.
 */
public final class Leaderships extends AbstractLifecycle implements Ownership.Source {

    /*
     * Threads. The container calls start and stop. The monitor guards joining and stopping, so a late call cannot join
     * an election after the stop. Reads need no lock. Each candidacy is closed on its own short-lived thread.
     */

    static final int PHASE = DEFAULT_PHASE - 256;

    private final AnnotatedMethods<LeaderOnly, LeaderMethod> methods;
    private final Supplier<SyncElections> elections;
    private final Duration timeout;
    private final ApplicationEventPublisher events;
    private final Map<String, Participation> participations = new ConcurrentHashMap<>();
    private final @Nullable Leaderships parent;
    private final ThreadStack<LeaderTerm> terms;

    /** The callbacks for a new term in any election of the context hierarchy. They outlast a stop. */
    private final List<Runnable> onElected;

    /** The calls on the beans of this context, including those in the elections of the parent context. */
    private final RunningWork calls = new RunningWork();

    /**
     * Creates the elections of one context.
     *
     * @param timeout how long the first call waits for the first election
     * @param parent the instance of the parent context. Its candidacies are shared, because two candidates of one
     *     process could not both lead.
     */
    public Leaderships(
            AnnotatedMethods<LeaderOnly, LeaderMethod> methods,
            Supplier<SyncElections> elections,
            Duration timeout,
            ApplicationEventPublisher events,
            @Nullable Leaderships parent) {
        super(PHASE);
        this.methods = methods;
        this.elections = elections;
        this.timeout = timeout;
        this.events = events;
        this.parent = parent;
        this.terms = parent == null ? new ThreadStack<>() : parent.terms;
        this.onElected = parent == null ? new CopyOnWriteArrayList<>() : parent.onElected;
    }

    /** The application-facing API. It is a separate bean, so that tests can mock it. */
    public record View(Leaderships leaderships) implements SyncLeadership {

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

    /** Returns the participation in an election. Joins it if the calling bean was created after startup. */
    @Nullable
    Participation ensureJoined(String election) {
        if (isRunning() && participation(election) == null) {
            SyncElections recipe = elections.get(); // This can create beans, so it runs without the monitor.
            synchronized (this) {
                if (isRunning()) {
                    return participations.computeIfAbsent(
                            election, it -> Participation.join(recipe, it, events, this::onElected));
                }
            }
        }
        return participation(election);
    }

    private void onElected() {
        onElected.forEach(Runnable::run);
    }

    @Override
    public Optional<Ownership> of(Method method, Class<?> beanType) {
        return methods.find(method, beanType).map(found -> new Ownership() {
            @Override
            public List<?> held() {
                Participation participation = ensureJoined(found.election());
                if (participation == null) {
                    return List.of();
                }
                participation.awaitDecision(timeout);
                return participation.candidacy().term().stream().toList();
            }

            @Override
            public void onGain(Runnable callback) {
                onElected.add(callback);
            }
        });
    }

    /** Returns the term for a call, which counts as running until the future completes. */
    Optional<LeaderTerm> beginCall(Participation participation, CompletableFuture<Void> ended) {
        participation.awaitDecision(timeout);
        // The term is read last, so that a shutdown either sees the call or prevents it.
        participation.work().add(ended);
        calls.add(ended);
        return participation.candidacy().term();
    }

    /** Records that a call has returned a stage, so the shutdown waits for it even on the caller's thread. */
    void detachCall(Participation participation, CompletableFuture<Void> ended) {
        participation.work().detach(ended);
        calls.detach(ended);
    }

    @Nullable
    Object invokeInTerm(LeaderTerm term, MethodInvocation call) throws Throwable {
        GrantScopes.Section reads =
                term instanceof GrantScopes.Granted granted ? granted.orderReads() : GrantScopes.Section.NONE;
        terms.push(term);
        try (reads) {
            return call.proceed();
        } finally {
            terms.pop();
        }
    }

    @Override
    public void start() {
        setRunning(true);
        methods.all().forEach(method -> ensureJoined(method.election()));
    }

    @Override
    public void stop() {
        leave().join();
    }

    /** Stops without blocking, so that the timeout of the shutdown phase limits the wait for running calls. */
    @Override
    public void stop(Runnable callback) {
        ShutdownDeadline.whenOver(
                leave(),
                () -> !ShutdownDeadline.isOverdue() || !calls.whenEnded().isDone(),
                callback);
    }

    /** Leaves the elections in parallel, because each waits for the application and for the store. */
    private synchronized CompletableFuture<Void> leave() {
        setRunning(false);
        calls.forgetOwn();
        participations.values().forEach(participation -> participation.work().forgetOwn());
        CompletableFuture<?>[] left =
                participations.values().stream().map(Leaderships::leaveAsync).toArray(CompletableFuture[]::new);
        participations.clear();
        return CompletableFuture.allOf(left).thenCompose(done -> calls.whenEnded());
    }

    private static CompletableFuture<Void> leaveAsync(Participation participation) {
        return ShutdownDeadline.fork(
                "distsync-leaving-" + participation.candidacy().election(), participation::leave);
    }
}
