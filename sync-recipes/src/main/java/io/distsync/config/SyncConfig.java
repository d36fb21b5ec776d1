package io.distsync.config;

import io.distsync.CommitOutcome;
import io.distsync.SyncService;
import io.distsync.error.ConflictException;
import io.distsync.error.RejectedException;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.CloseAwaiter;
import io.distsync.internal.recipe.RecipeRuntime;
import io.distsync.internal.recipe.RetryTurn;
import io.distsync.internal.text.TopicName;
import io.distsync.time.TimeSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The stored configuration of one application: a versioned document for each profile. The changes of all profiles have
 * one order. This class is thread-safe.
 *
 * <p>Reads are linearizable. Methods that access the store block, and fail as described in {@link SyncService}.
 */
public final class SyncConfig implements AutoCloseable {

    private static final int MAX_ATTEMPTS = 100;

    private final DocumentStore store;
    private final ConfigPolicy policy;
    private final RecipeRuntime runtime;
    private final Set<ConfigWatch<?>> watches = ConcurrentHashMap.newKeySet();

    private SyncConfig(Builder builder) {
        runtime = builder.runtime.build();
        store = new DocumentStore(runtime.service(), builder.application);
        policy = builder.policy;
    }

    /** Returns a builder for the configuration of the named application. */
    public static Builder builder(SyncService service, String application) {
        return new Builder(service, TopicName.require(application));
    }

    /** Reads the current document of a profile. A profile that was never written has the empty version 0. */
    public ConfigDocument read(String profile) {
        return snapshot(List.of(profile)).document(profile);
    }

    /** Reads a version of a profile. The store retains the last 100 versions. */
    public Optional<ConfigDocument> read(String profile, long version) {
        return store.read(ConfigLimits.checkProfile(profile), ConfigLimits.checkVersion(version));
    }

    /** Reads up to {@code limit} retained versions of a profile, newest first. */
    public List<ConfigDocument> history(String profile, int limit) {
        if (limit < 1) {
            throw new IllegalArgumentException("limit must be at least 1, but is " + limit);
        }
        long newest = read(profile).version();
        return store.readRange(
                profile, Math.max(1, newest - Math.min(limit, ConfigLimits.RETAINED_VERSIONS) + 1), newest);
    }

    /** Reads the current documents of the default profile and of the given profiles atomically. */
    public ConfigSnapshot snapshot(List<String> profiles) {
        return store.read(profiles).snapshot();
    }

    /** Undoes the retained changes of the profiles one by one, and returns the first snapshot that passes the test. */
    public Optional<ConfigSnapshot> newest(List<String> profiles, Predicate<ConfigSnapshot> test) {
        DocumentStore.State state = store.read(profiles);
        return test.test(state.snapshot()) ? Optional.of(state.snapshot()) : store.findBefore(state, test);
    }

    /**
     * Validates a change and applies it atomically, if the document has the expected version. Watches receive the change
     * asynchronously, on this node too. After an unknown outcome, it is safe to write the same change again: the
     * result is a conflict if the first write was applied.
     *
     * @throws InvalidConfigException if the policy rejects a key or the resulting documents
     * @throws IllegalArgumentException if the document would exceed 10,000 keys or 256 KiB
     * @throws RejectedException if the version to restore is no longer retained
     */
    public ConfigResult write(ConfigChange change) {
        change.check(policy);
        List<String> profiles = policy.profilesWith(change.profile());
        try (RetryTurn turn = store.newTurn()) {
            turn.awaitAttempt();
            return store.lastSeen(profiles)
                    .flatMap(state -> tryWithoutReading(change, state))
                    .orElseGet(() -> readAndWrite(change, profiles, turn));
        }
    }

    /**
     * Returns the result that {@link #write} would have now, and fails as it would, but writes nothing. An
     * {@link ConfigResult.Applied} contains the document that the change would create.
     */
    public ConfigResult dryRun(ConfigChange change) {
        change.check(policy);
        ConfigSnapshot snapshot = snapshot(policy.profilesWith(change.profile()));
        ConfigDocument current = snapshot.document(change.profile());
        return current.version() == change.expectedVersion()
                ? plan(change, snapshot)
                : new ConfigResult.Conflict(current);
    }

    /** Saves a round trip. Only a successful commit proves that the state was current, so no refusal is final. */
    private Optional<ConfigResult> tryWithoutReading(ConfigChange change, DocumentStore.State state) {
        if (state.snapshot().document(change.profile()).version() != change.expectedVersion()) {
            return Optional.empty();
        }
        try {
            ConfigResult result = plan(change, state.snapshot());
            return store.commit(state, result.document()).isCommitted() ? Optional.of(result) : Optional.empty();
        } catch (IllegalArgumentException | RejectedException e) {
            return Optional.empty();
        }
    }

    private ConfigResult readAndWrite(ConfigChange change, List<String> profiles, RetryTurn turn) {
        for (int attempt = 1; ; attempt++) {
            DocumentStore.State state = store.read(profiles);
            ConfigDocument current = state.snapshot().document(change.profile());
            if (current.version() != change.expectedVersion()) {
                return new ConfigResult.Conflict(current);
            }
            ConfigResult.Applied result = plan(change, state.snapshot());
            // The commit also fails if another validated profile has changed. The next attempt validates against it.
            CommitOutcome<?> outcome = store.commit(state, result.document());
            if (outcome.isCommitted()) {
                return result;
            }
            if (attempt == MAX_ATTEMPTS) {
                throw new ConflictException(
                        "other profiles changed during " + MAX_ATTEMPTS + " attempts to write " + result.document(),
                        outcome.head());
            }
            turn.awaitAttempt();
        }
    }

    private ConfigResult.Applied plan(ConfigChange change, ConfigSnapshot current) {
        ConfigDocument next =
                change.applyTo(base(change, current), policy, runtime.time().instant());
        ConfigSnapshot candidate = current.with(next);
        if (!change.isForced()) {
            try {
                policy.validate(candidate);
            } catch (RuntimeException e) {
                throw InvalidConfigException.from(e);
            }
        }
        return new ConfigResult.Applied(next, policy.overridden(change.profile(), candidate));
    }

    private ConfigDocument base(ConfigChange change, ConfigSnapshot current) {
        if (change.baseVersion() == change.expectedVersion()) {
            return current.document(change.profile());
        }
        return store.read(change.profile(), change.baseVersion())
                .orElseThrow(() -> new RejectedException("version " + change.baseVersion() + " of profile '"
                        + Text.quote(change.profile()) + "' is no longer stored; the history has the last "
                        + ConfigLimits.RETAINED_VERSIONS + " versions"));
    }

    /**
     * Binds the initial snapshot, and then follows its profiles. This method does not wait for the store.
     *
     * @param initial a result of {@link #newest}, or {@link ConfigSnapshot#empty}. With the latter, a read fails until the store has answered
     * @param binder creates an immutable object, or throws to reject the snapshot. Calls never overlap, and each
     *     returned object becomes current. Only an {@link InvalidConfigException} is reported with its message
     * @throws InvalidConfigException if the binder rejects the initial snapshot
     */
    public <T> LiveConfig<T> watch(ConfigSnapshot initial, Function<ConfigSnapshot, T> binder) {
        ConfigWatch<T> watch = new ConfigWatch<>(store, initial, binder, runtime, watches::remove);
        watch.start();
        watches.add(watch);
        return watch;
    }

    /** Closes all watches in parallel; see {@link LiveConfig#close()}. The stored documents remain. */
    @Override
    public void close() {
        runtime.awaitCallbacks(CloseAwaiter.all(watches.stream().map(ConfigWatch::stop)));
        store.close();
        runtime.close();
    }

    /** Configures and creates a {@link SyncConfig}. */
    public static final class Builder {

        private final RecipeRuntime.Builder runtime;
        private final String application;
        private ConfigPolicy policy = new ConfigPolicy() {};

        private Builder(SyncService service, String application) {
            runtime = RecipeRuntime.builder(service, "config");
            this.application = application;
        }

        /** Sets the rules for writes. By default, every change is accepted. */
        public Builder policy(ConfigPolicy value) {
            policy = Objects.requireNonNull(value, "policy");
            return this;
        }

        /** Sets the clock for the history. The default is the system clock. */
        public Builder time(TimeSource value) {
            runtime.time(value);
            return this;
        }

        /** Creates the configuration, which the caller closes before the service. Does not access the store. */
        public SyncConfig build() {
            return new SyncConfig(this);
        }
    }
}
