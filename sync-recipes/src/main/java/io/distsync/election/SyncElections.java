package io.distsync.election;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.TopicOwner;
import io.distsync.TopicOwner.Trait;
import io.distsync.admin.ResourceKind;
import io.distsync.error.ServiceClosedException;
import io.distsync.internal.context.TopicPriority;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.internal.recipe.RecipeBuilder;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.inventory.NamedTopics;
import io.distsync.internal.text.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cluster-wide leader election. Each name has at most one leader, which leads until it resigns, stops or cannot reach
 * the store. The candidate with the highest priority succeeds it; among equal priorities, the earliest candidate wins.
 * Thread-safe.
 *
 * <pre>{@code
 * Candidacy candidacy = elections.join("importer", listener);
 * }</pre>
 *
 * <p><b>Guarantees.</b> By the clock of the store, there is at most one leader. A leader detects the end of its term on
 * its own monotonic clock before the store can elect a successor ({@link LeaderTerm#isValid()}). Neither guarantee
 * holds if the store loses data or its clock jumps. A paused process can also resume its work after its term has ended,
 * so external resources must check {@link LeaderTerm#token()}.
 *
 * <p>A name is any non-empty string. Every candidate receives every change of its election, so an election should have
 * at most a few hundred candidates. The store removes an election that has had no candidates for an hour.
 */
public final class SyncElections implements AutoCloseable {

    /*
     * Threads. The scheduler runs timers, and application code runs on callback threads. All other work runs on the
     * threads of callers and of the service.
     */

    private static final TopicOwner OWNER =
            TopicPriority.COORDINATION.declareOwner("election:", Trait.UNTRACED, Trait.KEPT_ON_RESET);

    private static final Logger log = LoggerFactory.getLogger(SyncElections.class);

    private static final Duration IDLE_EXPIRY = Duration.ofHours(1);

    private final RecipeRuntime runtime;
    private final String owner;
    private final CandidateOptions defaults;
    private final Set<Candidate> candidates = ConcurrentHashMap.newKeySet();
    private final Set<DefaultElectionView> views = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    private SyncElections(RecipeRuntime runtime, Builder builder) {
        this.runtime = runtime;
        owner = builder.owner;
        defaults = builder.defaults;
    }

    /** Creates elections with default settings. The caller closes the elections first and then the service. */
    public static SyncElections using(SyncService service) {
        return builder(service).build();
    }

    /** Returns a builder for elections that use the service. */
    public static Builder builder(SyncService service) {
        return new Builder(service);
    }

    /** Returns the options of the candidates that join without options. */
    public CandidateOptions defaults() {
        return defaults;
    }

    /** Calls {@link #join(String, CandidateOptions, LeadershipListener)} with the default options. */
    public Candidacy join(String name, LeadershipListener listener) {
        return join(name, defaults, listener);
    }

    /**
     * Joins an election until the candidacy is closed. Returns immediately, and retries in the background while the
     * store is unavailable.
     *
     * @throws IllegalArgumentException if the name is empty
     * @throws ServiceClosedException if the elections or the service are closed
     */
    public Candidacy join(String name, CandidateOptions options, LeadershipListener listener) {
        Objects.requireNonNull(options, "options");
        Objects.requireNonNull(listener, "listener");
        Candidate candidate = new Candidate(this, name, options, listener, open(name));
        candidates.add(candidate);
        if (closed) { // A concurrent close() may have missed the candidate.
            CloseAwaiter.await(candidate.abandon());
            throw closedException(name);
        }
        candidate.start();
        return candidate;
    }

    /**
     * Opens a view of the leader. Returns immediately; the first read waits for the view to load.
     *
     * @throws IllegalArgumentException if the name is empty
     * @throws ServiceClosedException if the elections or the service are closed
     */
    public ElectionView observe(String name) {
        DefaultElectionView view = new DefaultElectionView(this, name, open(name));
        views.add(view);
        if (closed) {
            view.close();
            throw closedException(name);
        }
        return view;
    }

    /** Returns the elections that this node has joined or observes, sorted by name. Performs no I/O. */
    public List<ElectionStatus> status() {
        Map<String, ElectionStatus> known = new TreeMap<>();
        candidates.forEach(each -> known.merge(each.election(), each.status(), ElectionStatus::or));
        views.forEach(each -> known.merge(each.election(), each.electionStatus(), ElectionStatus::or));
        return List.copyOf(known.values());
    }

    /**
     * Returns the kind {@code elections} for a {@link io.distsync.admin.SyncAdmin}. It lists the elections of the whole cluster that
     * have this prefix, and offers to make a leader step down. Performs no I/O.
     */
    public ResourceKind inventory() {
        return new ElectionInventory(
                new NamedTopics<>(runtime.service(), runtime.prefix(), StoredCandidate.class, SyncElections::topic));
    }

    /**
     * Ends all terms and leaves all elections in parallel; see {@link Candidacy#close()}. Then abandons the remaining
     * candidacies, which takes at most five more seconds. A call from a {@link LeadershipListener} does not wait. Never
     * throws.
     */
    @Override
    public void close() {
        closed = true;
        CompletableFuture<Void> left = CloseAwaiter.all(candidates.stream().map(Candidate::leave));
        if (candidates.stream().anyMatch(Candidate::isListenerThread)) {
            runtime.callbacks().execute(this::close);
            return;
        }
        runtime.awaitHandOver(left, () -> candidates.stream().anyMatch(Candidate::isInTerm));
        CloseAwaiter.await(CloseAwaiter.all(candidates.stream().map(Candidate::abandon)));
        Set.copyOf(views).forEach(DefaultElectionView::close);
        runtime.close();
    }

    private SyncMap<StoredCandidate> open(String name) {
        Topic<StoredCandidate> topic = topic(TopicName.of(runtime.prefix(), name));
        if (closed) {
            throw closedException(name);
        }
        return runtime.service().map(topic);
    }

    private static Topic<StoredCandidate> topic(String topicName) {
        return Topic.of(topicName, StoredCandidate.class).withIdleExpiry(IDLE_EXPIRY);
    }

    private static ServiceClosedException closedException(String name) {
        return new ServiceClosedException(
                "the elections are closed; '" + Text.printable(name) + "' was not joined or observed");
    }

    // Candidates and views use the following methods.

    void remove(Candidate candidate) {
        candidates.remove(candidate);
    }

    void remove(DefaultElectionView view) {
        views.remove(view);
    }

    boolean isClosed() {
        return closed;
    }

    RecipeRuntime runtime() {
        return runtime;
    }

    String owner() {
        return owner;
    }

    /**
     * Runs a task that may call application code on a callback thread. Returns false if the task will not run because
     * the JVM cannot create a thread, so that the candidate can step down in favour of another node.
     */
    boolean runCallback(Runnable task) {
        try {
            runtime.callbacks().executeOrFail(task);
            return true;
        } catch (Throwable e) {
            LogEvent.ELECTION_NO_THREAD
                    .on(log)
                    .setCause(e)
                    .log("Cannot create a thread for an election callback; check the thread limit");
            return false;
        }
    }

    /** A builder for {@link SyncElections}. */
    public static final class Builder extends RecipeBuilder<Builder> {

        private String owner = "";
        private CandidateOptions defaults = CandidateOptions.defaults();

        private Builder(SyncService service) {
            super(RecipeRuntime.builder(service, "elections").prefix(OWNER.prefix()));
        }

        /** Sets the prefix of the topic names. The default is {@code election:}. */
        public Builder prefix(String value) {
            runtime.prefix(value);
            return this;
        }

        /** Sets the name under which other nodes see this process as the leader, such as its host and process id. */
        public Builder owner(String value) {
            owner = Objects.requireNonNull(value, "owner");
            return this;
        }

        /** Sets the options for candidates that join without options. */
        public Builder defaults(CandidateOptions value) {
            defaults = Objects.requireNonNull(value, "defaults");
            return this;
        }

        /** Sets the callback pool for a test. The elections close the pool. */
        Builder callbackPool(ExecutorService value) {
            runtime.callbackPool(() -> value);
            return this;
        }

        /** Creates the elections, which the caller closes before the service. Does not access the store. */
        public SyncElections build() {
            return new SyncElections(runtime.build(), this);
        }
    }
}
