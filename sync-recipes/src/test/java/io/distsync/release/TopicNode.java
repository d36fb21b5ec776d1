package io.distsync.release;

import static io.distsync.backend.Answers.answer;

import io.distsync.DistributedSync;
import io.distsync.LeaseOptions;
import io.distsync.MapPage;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.Commit;
import io.distsync.backend.FeedState;
import io.distsync.backend.History;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.RequestId;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.release.Contents.LoggedChange;
import io.distsync.release.Contents.StoredEntry;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Executes the commands for topics. */
final class TopicNode implements TopicCommands {

    private final List<String> servers;
    private final SyncBackend backend;
    private final SyncService service;
    private final Map<String, RecordingListener> listeners = new HashMap<>();
    private final Map<String, List<Long>> receivedValues = new HashMap<>();
    private final Map<String, MapReplica<Long>> replicas = new HashMap<>();

    TopicNode(List<String> servers, SyncBackend backend, SyncService service) {
        this.servers = servers;
        this.backend = backend;
        this.service = service;
    }

    @Override
    public Contents write(String release, Sample sample) {
        try (SyncService traced =
                SyncService.builder(backend).tracing(sample.tracing()).build()) {
            sample.write(traced.map(sample.topic(release)));
        }
        return read(release, sample);
    }

    @Override
    public Contents read(String release, Sample sample) {
        try (SyncMap<Document> map = service.map(sample.topic(release))) {
            MapPage<Document> page = map.read(Selection.first("", Limits.MAX_PAGE));
            return new Contents(
                    page.head(),
                    page.entries().stream().map(StoredEntry::of).toList(),
                    log(sample.topic(release).name()));
        }
    }

    @Override
    public List<LoggedChange> log(String topic) {
        List<LoggedChange> log = new ArrayList<>();
        Version position = Version.ABSENT;
        while (true) {
            History history = answer(backend.history(topic, position, Limits.MAX_PAGE));
            if (history instanceof History.Gone gone) {
                position = gone.oldest();
                continue;
            }
            List<Change> page = ((History.Changes) history).changes();
            if (page.isEmpty()) {
                return log;
            }
            page.forEach(change -> log.add(LoggedChange.of(change)));
            position = page.get(page.size() - 1).version();
        }
    }

    @Override
    public void append(String release, Sample sample, String key) {
        try (SyncMap<Document> map = service.map(sample.topic(release))) {
            map.put(key, Document.of("appended", 1));
        }
    }

    @Override
    public void follow(String topic, Version after) {
        RecordingListener listener = new RecordingListener();
        listeners.put(topic, listener);
        backend.follow(topic, after, Scope.log(), listener);
    }

    @Override
    public List<LoggedChange> deliveredChanges(String topic) {
        return listeners.get(topic).changes();
    }

    @Override
    public Set<String> deliveryThreads(String topic) {
        return listeners.get(topic).threads;
    }

    private static final class RecordingListener implements ChangeListener {

        private final List<LoggedChange> changes = new CopyOnWriteArrayList<>();
        private final Set<String> threads = new ConcurrentSkipListSet<>();
        private volatile @Nullable String reset;

        List<LoggedChange> changes() {
            if (reset != null) {
                throw new IllegalStateException(reset);
            }
            return changes;
        }

        @Override
        public void onSnapshot(Page page) {}

        @Override
        public void onChanges(List<Change> committed) {
            threads.add(Thread.currentThread().getName());
            committed.forEach(change -> changes.add(LoggedChange.of(change)));
        }

        @Override
        public void onReset(Version from, Version to) {
            reset = "reset from " + from + " to " + to;
        }

        @Override
        public void onState(FeedState state) {}
    }

    // --- a state and a map that many nodes write --------------------------------------------------------------------

    static Topic<Long> numbers(String name) {
        return Topic.of(name, Long.class).withInitial(() -> 0L);
    }

    @Override
    public void increment(String state, int times) {
        for (int i = 0; i < times; i++) {
            service.optimisticUpdate(numbers(state), value -> value + 1);
        }
    }

    @Override
    public void incrementUnsent(String state) {
        try (SyncBackend withoutBroker = Backends.openWithoutBroker(servers);
                SyncService writer = SyncService.using(withoutBroker)) {
            writer.optimisticUpdate(numbers(state), value -> value + 1);
        }
    }

    @Override
    public void listen(String state) {
        List<Long> values = new CopyOnWriteArrayList<>();
        receivedValues.put(state, values);
        DistributedSync<Long> handle = service.syncAsync(numbers(state)).join();
        handle.onChange(changed -> values.add(changed.value()));
    }

    @Override
    public List<Long> receivedValues(String state) {
        return receivedValues.get(state);
    }

    @Override
    public void appendEntries(String map, int times) {
        for (int i = 0; i < times; i++) {
            long number = i;
            service.map(numbers(map))
                    .commit(commit -> commit.add("total", 1).putSequential("entry-", number, LeaseOptions.none()));
        }
    }

    @Override
    public Map<String, Long> replica(String map) {
        Map<String, Long> values = new TreeMap<>();
        replicas.computeIfAbsent(map, name -> service.map(numbers(name)).replica())
                .entries()
                .forEach((key, entry) -> values.put(key, entry.value()));
        return values;
    }

    @Override
    public Version commit(String map, long request, Version known, int additions, TopicOptions options) {
        return answer(backend.commit(new Commit(
                        map,
                        new RequestId(ProcessHandle.current().pid(), request),
                        known,
                        List.of(),
                        Collections.nCopies(additions, Mutation.add("total", 1)),
                        Selection.none(),
                        options)))
                .head();
    }

    @Override
    public void putLargeCommits(String map, int commits) {
        for (int i = 0; i < commits; i++) {
            service.map(numbers(map))
                    .commit(commit -> IntStream.range(0, 250).forEach(n -> commit.put("k".repeat(300) + n, 1L)));
        }
    }

    @Override
    public Version putExpiring(String map, String key) {
        return service.map(numbers(map))
                .put(key, 1L, LeaseOptions.ttl(Limits.MIN_LEASE))
                .version();
    }

    @Override
    public Version head(String topic) {
        return answer(backend.read(topic, Selection.none())).head();
    }

    @Override
    public Map<String, String> stored(String topic) {
        Map<String, String> stored = new TreeMap<>();
        answer(backend.read(topic, Selection.first("", Limits.MAX_PAGE)))
                .entries()
                .forEach(entry ->
                        stored.put(entry.key(), new String(entry.payload().bytes(), StandardCharsets.UTF_8)));
        return stored;
    }

    @Override
    public void removeTopic(String map) {
        service.removeTopic(numbers(map));
    }
}
