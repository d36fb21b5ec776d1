package io.distsync.boot.web;

import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.MapReplica;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.SyncStatus;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Scope;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.boot.ErrorHandling;
import io.distsync.boot.SyncFlux;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerErrorHandler;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.version.Version;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import reactor.core.Disposable;
import tools.jackson.databind.JsonNode;

/** Follows a range of a topic in one of the forms that an application can choose, and records the calls of all forms alike. */
final class Receiver implements AutoCloseable {

    static final Topic<Integer> TOPIC = Topic.of("stock", Integer.class).withRetention(Retention.changes(1_024));

    /** The recorded value of a removed entry. */
    static final int REMOVED = -1;

    private static final String KEY_PREFIX = "eu/";

    enum Range {
        STATE,
        ENTRY,
        PREFIX,
        MAP;

        /** Returns a key in this range. */
        String key() {
            return this == STATE ? "" : KEY_PREFIX + "a";
        }

        boolean contains(String key) {
            return this == MAP || (this == PREFIX ? key.startsWith(KEY_PREFIX) : key.equals(key()));
        }
    }

    enum Form {
        LAMBDA,
        CALLBACKS,
        MAP_LISTENER,
        SNAPSHOT_LISTENER,
        METHOD,
        PUBLISHER,
        BROWSER;

        List<Range> ranges() {
            return switch (this) {
                case LAMBDA, PUBLISHER -> List.of(Range.STATE, Range.ENTRY, Range.MAP);
                case CALLBACKS -> List.of(Range.STATE, Range.ENTRY);
                case MAP_LISTENER, SNAPSHOT_LISTENER -> List.of(Range.ENTRY, Range.MAP);
                case METHOD -> List.of(Range.STATE, Range.PREFIX, Range.MAP);
                case BROWSER -> List.of(Range.values());
            };
        }
    }

    private final SyncService node;
    private final SyncMap<Integer> map;
    private final Form form;
    private final Range range;
    private final BlockingQueue<Map<String, Integer>> calls = new LinkedBlockingQueue<>();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final Tab tab = new Tab(this::onMessage);
    private volatile Runnable reaction = () -> {};
    private BooleanSupplier stale = () -> false;
    private Runnable onClose = () -> {};

    Receiver(SyncService node, Form form, Range range) {
        this.node = node;
        this.map = node.map(TOPIC);
        this.form = form;
        this.range = range;
    }

    /** Runs the action at the end of each call. */
    void inEachCall(Runnable action) {
        reaction = action;
    }

    void start() {
        Scope scope = range == Range.ENTRY ? Scope.keys(Set.of(range.key())) : Scope.entries();
        switch (form) {
            case LAMBDA -> startLambda();
            case CALLBACKS -> handle().onChange(Delivery.EVERY, new Callbacks());
            case MAP_LISTENER -> map.follow(scope, Version.ABSENT, new Changes());
            case SNAPSHOT_LISTENER -> map.follow(scope, Version.ABSENT, new Snapshots());
            case METHOD -> startMethod();
            case PUBLISHER -> startPublisher();
            case BROWSER -> startBrowser();
        }
    }

    /** Waits for the next call, and returns its values by key. */
    Map<String, Integer> next() throws InterruptedException {
        return Objects.requireNonNull(
                calls.poll(BOUND.toSeconds(), TimeUnit.SECONDS), () -> "no call; errors: " + errors);
    }

    List<Throwable> errors() {
        return List.copyOf(errors);
    }

    long resets() {
        if (form == Form.BROWSER) {
            return tab.messages().stream()
                    .skip(1)
                    .filter(message -> message.startsWith("reset"))
                    .count();
        }
        return node.status().topics().stream()
                .flatMap(topic -> topic.listeners().stream())
                .mapToLong(SyncStatus.ListenerStatus::resets)
                .sum();
    }

    /** Returns whether the application has received an error, or sees a stale status. */
    boolean seesTrouble() {
        return !errors.isEmpty() || stale.getAsBoolean();
    }

    @Override
    public void close() {
        onClose.run();
    }

    private DistributedSync<Integer> handle() {
        DistributedSync<Integer> handle = range == Range.STATE ? node.sync(TOPIC) : map.sync(range.key());
        stale = () -> !handle.status().isCurrent();
        return handle;
    }

    private void startLambda() {
        if (range == Range.MAP) {
            MapReplica<Integer> replica = map.replica();
            stale = () -> !replica.status().isCurrent();
            replica.onChange(this::onCommit);
        } else {
            handle().onChange(this::onValue);
        }
    }

    private void startMethod() {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getBeanFactory().registerSingleton("node", node);
        context.registerBean("methods", Methods.class, () -> new Methods(this));
        context.register(SyncAutoConfiguration.class, SyncListenerAutoConfiguration.class);
        context.registerBean(Topic.class, () -> TOPIC);
        context.refresh();
        onClose = context::close;
        context.getBean(SyncListenerRegistry.class).start(range.name());
    }

    private void startPublisher() {
        Disposable subscription = range == Range.MAP
                ? SyncFlux.changes(map).subscribe(this::onCommit, errors::add)
                : SyncFlux.states(handle()).subscribe(this::onValue, errors::add);
        onClose = subscription::dispose;
    }

    private void startBrowser() {
        SyncStream<Integer> stream = switch (range) {
            case STATE -> SyncStream.of(handle());
            case ENTRY -> SyncStream.ofEntry(map, range.key());
            case PREFIX -> SyncStream.ofPrefix(map, KEY_PREFIX);
            case MAP -> SyncStream.of(map);
        };
        stale = () -> tab.statuses().contains("STALE");
        Wire wire = new Wire(stream, tab);
        ScheduledExecutorService network = Executors.newSingleThreadScheduledExecutor();
        var unused = network.scheduleWithFixedDelay(wire::drain, 0, 100, TimeUnit.MICROSECONDS);
        onClose = () -> {
            CompletableFuture.runAsync(wire::close, network).join();
            network.shutdown();
        };
    }

    private void onMessage(JsonNode message) {
        Map<String, Integer> values = new HashMap<>();
        for (JsonNode change : message.has("changes") ? message.get("changes") : List.of(message)) {
            values.put(
                    change.has("key") ? change.get("key").asString() : range.key(),
                    change.get("present").asBoolean() ? change.get("value").asInt() : REMOVED);
        }
        onCall(values);
    }

    private void onValue(Versioned<Integer> state) {
        onCall(Map.of(range.key(), valueOf(state)));
    }

    private void onCommit(List<MapChange<Integer>> changes) {
        onCall(changes.stream().collect(Collectors.toMap(MapChange::key, change -> valueOf(change.versioned()))));
    }

    private void onCall(Map<String, Integer> values) {
        Runnable action = reaction; // The test may replace it as soon as it has seen this call.
        calls.add(values);
        action.run();
    }

    private static int valueOf(Versioned<Integer> state) {
        return state.present() ? state.value() : REMOVED;
    }

    private final class Callbacks implements SyncListenerCallbacks<Integer> {
        @Override
        public void onChange(Versioned<Integer> state) {
            onValue(state);
        }

        @Override
        public void onError(Throwable error) {
            errors.add(error);
        }
    }

    private class Changes implements MapListener<Integer> {
        @Override
        public void onChanges(List<MapChange<Integer>> changes) {
            onCommit(changes);
        }

        @Override
        public void onError(Throwable error) {
            errors.add(error);
        }
    }

    private final class Snapshots extends Changes {
        @Override
        public void onSnapshot(List<MapEntry<Integer>> entries, Version head) {
            onCall(entries.stream().collect(Collectors.toMap(MapEntry::key, entry -> valueOf(entry.versioned()))));
        }
    }

    record Methods(Receiver receiver) implements SyncListenerErrorHandler {
        @SyncListener(id = "STATE", topic = "stock", errorHandler = "methods", autoStartup = "false")
        void state(Versioned<Integer> state) {
            receiver.onValue(state);
        }

        @SyncListener(
                id = "PREFIX",
                topic = "stock",
                prefix = KEY_PREFIX,
                errorHandler = "methods",
                autoStartup = "false")
        void prefix(List<MapChange<Integer>> changes) {
            receiver.onCommit(changes);
        }

        @SyncListener(id = "MAP", topic = "stock", errorHandler = "methods", autoStartup = "false")
        void map(List<MapChange<Integer>> changes) {
            receiver.onCommit(changes);
        }

        @Override
        public ErrorHandling handle(String listenerId, Throwable error) {
            receiver.errors.add(error);
            return ErrorHandling.LOG_AND_CONTINUE;
        }
    }
}
