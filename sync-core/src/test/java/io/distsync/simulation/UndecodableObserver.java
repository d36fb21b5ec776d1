package io.distsync.simulation;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.MapChange;
import io.distsync.MapListener;
import io.distsync.MapReplica;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncMap;
import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.backend.FeedState;
import io.distsync.backend.Scope;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.context.FirstLoad;
import io.distsync.internal.context.MethodListener;
import io.distsync.internal.read.ViewReader;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A view or a consumer of a range of the {@link UndecodableWorkload}. */
final class UndecodableObserver extends Observer {

    private enum Form {
        REPLICA,
        HANDLE,
        READER,
        METHOD,
        LISTENER,
        LISTENER_OF_KEY,
        LISTENER_OF_HANDLE
    }

    private final Form form;
    private final String prefix;
    private final List<String> keys;
    private final Map<String, Version> entries = new HashMap<>();
    private final Set<String> unknown = new HashSet<>();
    private final List<String> errors = new ArrayList<>();
    private Runnable readView = () -> {};
    private @Nullable BooleanSupplier isCurrent;
    private boolean hasContents;

    /** The entries that follow from the last sample at which the observer had caught up, and the head of that time. */
    private final Map<String, Version> expected = new HashMap<>();

    private @Nullable Version sampled;

    UndecodableObserver(TopicWorkload workload, SimulatedNode node, String key) {
        super(workload, node, "observer");
        form = Form.values()[world.random.nextInt(Form.values().length)];
        prefix = switch (form) {
            case REPLICA, LISTENER -> "";
            case READER, METHOD -> key.substring(0, 1);
            case HANDLE, LISTENER_OF_KEY, LISTENER_OF_HANDLE -> key;
        };
        keys = UndecodableWorkload.KEYS.stream()
                .filter(each -> each.startsWith(prefix))
                .toList();
        note("is a %s of '%s'", form, prefix);
        SyncMap<Value> map = node.service.map(workload.topic);
        switch (form) {
            case REPLICA -> {
                var unused = map.replicaAsync().thenAccept(this::watch);
            }
            case HANDLE, LISTENER_OF_HANDLE -> {
                DistributedSync<Value> handle = map.sync(key);
                var unused = ((FirstLoad.Owner) handle)
                        .firstLoad()
                        .whenLoaded(handle)
                        .thenAccept(this::watch);
            }
            case READER -> watch(ViewReader.ofMap(map, prefix));
            case METHOD -> map.follow(Scope.entries(), Version.ABSENT, new Method());
            case LISTENER -> map.follow(Scope.entries(), Version.ABSENT, new Listener());
            case LISTENER_OF_KEY -> map.follow(Scope.keys(Set.of(key)), Version.ABSENT, new Listener());
        }
        onOpened(map);
    }

    private void watch(MapReplica<Value> replica) {
        isCurrent = () -> replica.status().isCurrent();
        readView = () -> {
            Set<String> known = new HashSet<>();
            keys.stream()
                    .filter(key -> !read(key, () -> replica.get(key).orElse(null)))
                    .forEach(known::add);
            boolean hasAllValues = known.isEmpty();
            known.addAll(entries.keySet());
            check(
                    replica.size() == known.size()
                            && replica.keys().equals(known)
                            && (!hasAllValues || replica.entries().keySet().equals(known)),
                    "F59",
                    "lists other entries than it finds");
        };
    }

    /** Returns whether the view knows the value or the absence of the entry. */
    private boolean read(String key, Supplier<@Nullable Versioned<Value>> view) {
        try {
            put(key, view.get());
            unknown.remove(key);
            return true;
        } catch (UndecodableStateException e) {
            put(key, null);
            unknown.add(key);
            return false;
        }
    }

    private void watch(DistributedSync<Value> handle) {
        isCurrent = () -> handle.status().isCurrent();
        if (form == Form.HANDLE) {
            readView = () -> read(prefix, handle::versioned);
        } else {
            handle.onChange(Delivery.EVERY, new Listener());
        }
    }

    private void watch(ViewReader<Value> reader) {
        isCurrent = () -> reader.feedState() == FeedState.CURRENT;
        readView = () -> check(
                sampled == null || reader.lacksValues() == hasUndecodableEntry(),
                "F59",
                "is wrong about its missing values");
        reader.continueFromLog();
        reader.start(() -> isOpen() && step(reader));
    }

    private boolean step(ViewReader<Value> reader) {
        if (!hasContents || reader.hasGap()) {
            entries.clear();
            hasContents = reader.restart() != null;
            return hasContents;
        }
        ViewReader.Batch<Value> page = reader.scan();
        ViewReader.Batch<Value> batch = page == null ? reader.poll() : page;
        if (batch == null) {
            return reader.hasGap();
        }
        batch.changes().forEachRemaining(change -> put(change.key(), change.versioned()));
        if (batch.failure() != null) {
            onFailure(batch.failure());
        }
        return true;
    }

    private class Listener implements MapListener<Value>, SyncListenerCallbacks<Value> {

        @Override
        public void onChange(Versioned<Value> state) {
            onCall(() -> put(prefix, state));
        }

        @Override
        public void onChanges(List<MapChange<Value>> changes) {
            onCall(() -> changes.forEach(change -> {
                Change stored = stored(change.key(), change.versioned().version());
                check(
                        sampled == null || (stored != null && stored.previous().equals(change.previous())),
                        "F24",
                        "receives another previous version than the store's");
                accept(change);
            }));
        }

        @Override
        public void onError(Throwable error) {
            onFailure(error);
        }

        /** A listener with its own subscription receives the state of the feed. */
        @Override
        public void onState(FeedState state) {
            if (form == Form.LISTENER) {
                isCurrent = () -> state == FeedState.CURRENT;
            }
        }
    }

    private final class Method extends Listener implements MethodListener<Value> {

        @Override
        public void onChange(MapChange<Value> change, @Nullable Value previous) {
            onCall(() -> {
                Version had = entries.get(change.key());
                check(
                        had == null
                                ? previous == null
                                : had.equals(change.previous()) && Objects.equals(previous, ledger.valueAt(had)),
                        "F58",
                        "receives %s at %s as the previous value of '%s', and has %s",
                        previous,
                        change.previous(),
                        change.key(),
                        had);
                accept(change);
            });
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public Demand demand() {
            return new Demand(Calls.CHANGE, prefix, true, false);
        }

        @Override
        public @Nullable Duty duty() {
            return null;
        }
    }

    private void accept(MapChange<Value> change) {
        Version had = entries.get(change.key());
        check(
                had != null || !change.removalInferred(),
                "F58",
                "receives an inferred removal of '%s', which it does not have",
                change.key());
        check(!change.versioned().version().equals(had), "F57", "receives '%s' at %s again", change.key(), had);
        put(change.key(), change.versioned());
    }

    /** Only a later value or a removal may replace a good value. */
    private void put(String key, @Nullable Versioned<Value> entry) {
        Version version = versionOf(entry);
        Version had = Objects.requireNonNullElse(
                version.isAbsent() ? entries.remove(key) : entries.put(key, version), Version.ABSENT);
        check(keys.contains(key), "F24", "receives the foreign key '%s'", key);
        if (entry != null) {
            ledger.checkIsStored(node, key, entry);
        }
        if (!version.equals(had)) {
            note("has '%s' at %s", key, version);
            checkIsNotBehind(key, version, journal.momentOf(had), "F59");
        }
    }

    private void onFailure(Throwable error) {
        String message = String.valueOf(error.getMessage());
        errors.add(message);
        boolean isInRange = journal.momentsOfHead(
                        head -> isUndecodable(journal.find(head)) && message.contains(head.toString()), 1)
                .findAny()
                .isPresent();
        check(
                node.process.isDead() || (error instanceof UndecodableStateException && isInRange),
                "F59",
                "receives an error from outside its range: %s",
                error);
    }

    private boolean isUndecodable(@Nullable Change change) {
        return change != null && keys.contains(change.key()) && Value.UNDECODABLE.equals(change.payload());
    }

    private boolean isUndecodable(String key) {
        return isUndecodable(journal.find(journal.entryAt(key, journal.now())));
    }

    private boolean hasUndecodableEntry() {
        return keys.stream().anyMatch(this::isUndecodable);
    }

    /** @param isQuiet whether the node has received all commits */
    void sample(boolean isQuiet) {
        if (isQuiet && !isSlow()) {
            checkAtRest();
        } else {
            readView.run();
        }
    }

    @Override
    void checkHasReached(int moment) {}

    @Override
    void checkAtRest() {
        readView.run();
        checkEqualsStore(entries, journal.now(), key -> keys.contains(key) && !isUndecodable(key), "F59");
        check(
                isCurrent == null || isCurrent.getAsBoolean() != hasUndecodableEntry(),
                "F59",
                "has a status that does not match its range");
        check(
                (form != Form.REPLICA && form != Form.HANDLE)
                        || isCurrent == null
                        || keys.stream()
                                .allMatch(key ->
                                        unknown.contains(key) == (isUndecodable(key) && !entries.containsKey(key))),
                "F59",
                "fails the reads of %s instead of those without a good value",
                unknown);
        if (sampled == null) {
            expected.putAll(entries);
        } else {
            journal.after(sampled).forEach(this::expect);
        }
        check(entries.equals(expected), "F59", "has %s instead of the last good values %s", entries, expected);
        sampled = journal.head();
        errors.clear();
    }

    /** A batch of a reader names only its first failure. */
    private void expect(Change change) {
        if (isUndecodable(change)) {
            long reports = errors.stream()
                    .filter(error -> error.contains(change.version().toString()))
                    .count();
            check(
                    form == Form.REPLICA
                            || form == Form.HANDLE
                            || (form == Form.READER ? !errors.isEmpty() : reports == 1),
                    "F12",
                    "receives %d errors for %s",
                    reports,
                    change.version());
            if (expected.containsKey(change.key())) {
                world.reach(Situation.LAST_GOOD_VALUE);
            }
        } else if (change.isTombstone()) {
            expected.remove(change.key());
        } else if (keys.contains(change.key())) {
            expected.put(change.key(), change.version());
        }
    }
}
