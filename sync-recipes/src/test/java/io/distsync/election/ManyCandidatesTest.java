package io.distsync.election;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.MapChange;
import io.distsync.MapEntry;
import io.distsync.MapListener;
import io.distsync.MapReplica;
import io.distsync.NothingLeftBehind;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.PausedSnapshotBackend;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.service.RecipeMap;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a candidate while many other candidates wait. */
@Timeout(60)
class ManyCandidatesTest {

    private static final CandidateOptions OPTIONS = CandidateOptions.defaults().withLease(Duration.ofMinutes(10));

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final CountingBackend counting = new CountingBackend(store);
    private final SyncService service = SyncService.using(counting);
    private final SyncService others = SyncService.using(store);
    private final VirtualTime timers = new VirtualTime();
    private final SyncElections elections =
            SyncElections.builder(service).scheduler(timers).build();
    private final SyncElections otherElections =
            SyncElections.builder(others).scheduler(timers).build();

    @AfterEach
    void close() {
        elections.close();
        otherElections.close();
        service.close();
        others.close();
        store.close();
    }

    private SyncMap<StoredCandidate> stored(SyncService by) {
        return by.map(Topic.of("election:x", StoredCandidate.class).withIdleExpiry(Duration.ofHours(1)));
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 100})
    @DisplayName("E13: an idle candidate reads the head twice per lease and no entries, for any number of candidates")
    void idleCandidatesReadOnlyTheHead(int candidates) {
        for (int i = 0; i < candidates; i++) {
            elections.join("x", OPTIONS, new RecordingListener());
        }
        eventually().untilAsserted(() -> {
            counting.reads.set(0);
            counting.entries.set(0);
            timers.advance(OPTIONS.lease());
            assertThat(counting.entries).hasValue(0);
            assertThat(counting.reads).hasValue(2 * candidates);
        });
        assertThat(stored(others).read(Selection.first("", 1_000)).entries()).hasSize(candidates);
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 100})
    @DisplayName("E13: a waiting candidate processes each joining candidate once")
    void joining(int candidates) {
        AtomicInteger seen = new AtomicInteger();
        AtomicInteger changes = new AtomicInteger();
        otherElections.join("x", OPTIONS, new RecordingListener()); // leads
        eventually().until(() -> stored(others).get(Succession.LEADER).isPresent());
        Candidate waiting = new Candidate(elections, "x", OPTIONS, new RecordingListener(), watched(seen, changes));
        waiting.start();
        for (int i = 0; i < candidates; i++) {
            otherElections.join("x", OPTIONS, new RecordingListener());
        }
        eventually().until(() -> changes.get() > candidates);
        waiting.close();
        assertThat(seen).hasValueLessThan(2 * candidates);
    }

    @Test
    void candidateLeadsIfItsPredecessorLeavesBetweenTwoPagesOfTheSnapshot() {
        SyncMap<StoredCandidate> entries = stored(others);
        for (int i = 0; i < PausedSnapshotBackend.ENTRIES; i++) {
            entries.put(Succession.key("standby" + i), new StoredCandidate("standby" + i, "other", -1, -1, 0));
        }
        entries.put(Succession.key("first"), new StoredCandidate("first", "other", 1, -1, 0));
        PausedSnapshotBackend paused = new PausedSnapshotBackend(store);
        try (SyncService node = SyncService.using(paused);
                SyncElections late =
                        SyncElections.builder(node).scheduler(timers).build()) {
            Candidacy candidacy = late.join("x", OPTIONS, new RecordingListener());

            entries.remove(Succession.key("first"));
            paused.resume();

            eventually().until(candidacy::isLeader);
        }
    }

    /** Returns a map that counts all delivered entries in {@code seen}, and changed entries in {@code changes}. */
    @SuppressWarnings("unchecked") // a proxy of the interface
    private SyncMap<StoredCandidate> watched(AtomicInteger seen, AtomicInteger changes) {
        return (SyncMap<StoredCandidate>) watched(RecipeMap.class, stored(service), seen, changes);
    }

    private static Object watched(Class<?> type, Object target, AtomicInteger seen, AtomicInteger changes) {
        return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
            if (arguments != null && arguments[0] instanceof MapListener<?> listener) {
                arguments[0] = new WatchedListener<>(listener, seen, changes);
            }
            Object result;
            try {
                result = method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw Objects.requireNonNull(e.getCause());
            }
            if (result instanceof Map<?, ?> entries) {
                seen.addAndGet(entries.size());
            }
            return result instanceof MapReplica<?> ? watched(MapReplica.class, result, seen, changes) : result;
        });
    }

    private record WatchedListener<V>(MapListener<V> listener, AtomicInteger seen, AtomicInteger changes)
            implements MapListener<V> {

        @Override
        public void onSnapshot(List<MapEntry<V>> entries, Version head) throws Exception {
            seen.addAndGet(entries.size());
            listener.onSnapshot(entries, head);
        }

        @Override
        public void onChanges(List<MapChange<V>> changed) throws Exception {
            seen.addAndGet(changed.size());
            listener.onChanges(changed);
            changes.addAndGet(changed.size());
        }
    }

    /** Counts reads, and the entries they return. */
    private static final class CountingBackend extends ForwardingSyncBackend {

        private final AtomicInteger reads = new AtomicInteger();
        private final AtomicInteger entries = new AtomicInteger();

        CountingBackend(SyncBackend backend) {
            super(backend);
        }

        @Override
        public CompletionStage<Page> read(String topic, Selection selection) {
            reads.incrementAndGet();
            return super.read(topic, selection).thenApply(page -> {
                entries.addAndGet(page.entries().size());
                return page;
            });
        }
    }
}
