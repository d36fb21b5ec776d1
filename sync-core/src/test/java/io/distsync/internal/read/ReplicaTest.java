package io.distsync.internal.read;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.Counter;
import io.distsync.MapEntry;
import io.distsync.MapRecorder;
import io.distsync.Recorder;
import io.distsync.SyncListenerCallbacks;
import io.distsync.SyncMetrics;
import io.distsync.SyncTracing;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.codec.Codec;
import io.distsync.internal.context.CachedEntry;
import io.distsync.internal.context.ServiceContext;
import io.distsync.internal.context.ServiceContext.Settings;
import io.distsync.internal.context.TopicFormat;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests a replica with resets and undecodable values. */
class ReplicaTest {

    private static final Payload GARBAGE = Payload.ofBytes(new byte[] {'?'});

    private final LocalSyncBackend backend = LocalSyncBackend.create();
    private final ServiceContext context = ServiceContext.create(
            "replica-test",
            backend,
            Codec.json(),
            SyncMetrics.NONE,
            SyncTracing.NONE,
            TimeSource.system(),
            new Settings(Duration.ofSeconds(5), Duration.ofSeconds(5), 10, 256, Retention.changes(256), false, false));
    private final TopicFormat<Counter> format = new TopicFormat<>(
            Topic.of("replica", Counter.class),
            "replica",
            () -> Counter.ZERO,
            context.formats().format(Counter.class),
            context.limits());
    private final Replica<Counter> replica = new Replica<>("", format, context, this);

    @AfterEach
    void close() {
        replica.close();
        context.close(context.time().nanos() + Duration.ofSeconds(5).toNanos());
        backend.close();
    }

    @Test
    void goodValuesReplaceValuesFromBeforeARewind() {
        replica.onSnapshot(page(700, entry("", 699, counter(1)), entry("a", 700, counter(1))));
        replica.onState(FeedState.CURRENT);

        replica.onReset(version(700), version(300));
        replica.onSnapshot(page(300, entry("", 299, GARBAGE), entry("a", 300, GARBAGE)));
        assertThat(replica.current().read()).isEqualTo(new Versioned<>(Counter.of(1), version(699), true));
        assertThat(replica.entry("a"))
                .extracting(ViewValue::read)
                .isEqualTo(new Versioned<>(Counter.of(1), version(700), true));
        assertThat(replica.status().isCurrent()).isFalse();

        replica.onChanges(List.of(change("", 301, counter(2))));
        assertThat(replica.current().read().value()).isEqualTo(Counter.of(2));
        assertThat(replica.status().isCurrent()).as("an entry is missing").isFalse();
        replica.onChanges(List.of(change("a", 302, counter(2))));
        assertThat(replica.contents().copy().values())
                .extracting(entry -> entry.read().value())
                .containsExactly(Counter.of(2), Counter.of(2));
        assertThat(replica.status().isCurrent()).isTrue();
    }

    @Test
    void ownWritesReplaceValuesFromBeforeARewind() {
        replica.onSnapshot(page(700, entry("", 699, counter(1)), entry("a", 700, counter(1))));
        replica.onReset(version(700), version(300));
        replica.onSnapshot(page(300, entry("", 299, GARBAGE), entry("a", 300, GARBAGE)));

        replica.acknowledged(List.of(change("", 301, counter(2))));
        replica.acknowledged(List.of(change("a", 302, counter(2))));
        assertThat(replica.contents().copy().values())
                .extracting(entry -> entry.read().value())
                .containsExactly(Counter.of(2), Counter.of(2));
    }

    @Test
    void ownWritesDuringAReloadStayVisible() {
        replica.onSnapshot(page(10, entry("", 8, counter(1)), entry("a", 9, counter(1)), entry("b", 10, counter(1))));
        replica.onState(FeedState.CURRENT);
        replica.onState(FeedState.RESYNCING);

        replica.acknowledged(List.of(change("", 901, counter(2)), change("a", 902, counter(2))));
        replica.onReset(version(10), version(900));
        replica.acknowledged(List.of(change("b", 903, null), change("c", 904, counter(2))));
        replica.onSnapshot(page(900, entry("", 8, counter(1)), entry("a", 9, counter(1)), entry("b", 10, counter(1))));
        replica.onState(FeedState.CURRENT);

        assertThat(revisions()).isEqualTo(Map.of("", 901L, "a", 902L, "c", 904L));
    }

    @Test
    void reloadDropsOwnWritesThatItShouldHaveContained() {
        replica.onSnapshot(page(10, entry("a", 10, counter(1))));
        replica.onState(FeedState.CURRENT);
        replica.acknowledged(List.of(change("", 901, counter(2)), change("a", 902, counter(2))));

        replica.onState(FeedState.RESYNCING);
        replica.onReset(version(10), version(900));
        replica.onSnapshot(page(900, entry("a", 10, counter(1))));

        assertThat(revisions()).isEqualTo(Map.of("a", 10L));
    }

    @Test
    void reloadAfterARewindDropsEarlierOwnWrites() {
        replica.onSnapshot(page(700, entry("a", 10, counter(1))));
        replica.acknowledged(List.of(change("a", 701, counter(2))));

        replica.onReset(version(700), version(300));
        replica.onSnapshot(page(300, entry("a", 10, counter(1))));

        assertThat(revisions()).isEqualTo(Map.of("a", 10L));
    }

    @Test
    void listenerReceivesNoOwnWriteThatTheStoreLosesAfterAReload() {
        MapRecorder<Counter> listener = new MapRecorder<>();
        replica.mapListeners().add(listener);
        replica.onReset(version(10), version(900));
        replica.acknowledged(List.of(change("a", 901, counter(2))));
        replica.onSnapshot(page(900, entry("a", 10, counter(1))));

        replica.onState(FeedState.STALE);
        replica.onState(FeedState.RESYNCING);
        replica.onState(FeedState.CURRENT);

        assertThat(revisions()).isEqualTo(Map.of("a", 10L));
        eventually()
                .untilAsserted(() -> assertThat(listener.snapshots())
                        .singleElement()
                        .satisfies(entries ->
                                assertThat(entries).extracting(MapEntry::value).containsExactly(Counter.of(1))));
    }

    @Test
    @DisplayName("F5: a new listener receives no own write before the feed does, because the store may still lose it")
    void newListenerStartsWithTheEntriesOfTheFeed() {
        replica.onSnapshot(page(10, entry("", 8, counter(1)), entry("a", 9, counter(1)), entry("b", 10, counter(1))));
        replica.acknowledged(List.of(change("", 11, counter(2)), change("a", 12, counter(2))));
        replica.acknowledged(List.of(change("b", 13, null), change("c", 14, counter(2))));

        MapRecorder<Counter> listener = new MapRecorder<>();
        replica.mapListeners().add(listener);

        eventually().until(() -> !listener.snapshots().isEmpty());
        assertThat(listener.snapshots().get(0))
                .extracting(entry -> entry.key() + entry.versioned().version().revision())
                .containsExactly("8", "a9", "b10");
    }

    @Test
    @DisplayName("F31: a listener that registers during a reload is reset before the new snapshot")
    void listenerThatRegistersDuringAReloadIsReset() {
        replica.onSnapshot(page(10, entry("a", 10, counter(1))));
        replica.onReset(version(10), version(900));

        MapRecorder<Counter> listener = new MapRecorder<>();
        replica.mapListeners().add(listener);
        replica.onSnapshot(page(900, entry("a", 900, counter(2))));

        eventually().untilAsserted(() -> {
            assertThat(listener.snapshots()).hasSize(2);
            assertThat(listener.resets()).hasSize(1);
        });
    }

    @Test
    void ownWriteStaysVisibleIfItsSuccessorIsUndecodable() {
        replica.seed(new CachedEntry(version(1), counter(1)));
        replica.onSnapshot(page(2, entry("", 2, GARBAGE)));
        replica.onState(FeedState.CURRENT);
        assertThat(replica.current().read().value()).isEqualTo(Counter.of(1));
        assertThat(replica.status().isCurrent()).isFalse();
    }

    @Test
    void singleStateIsDeliveredDespiteAnUndecodableEntry() {
        Recorder<Counter> listener = new Recorder<>();
        StateHub<Counter> hub = replica.stateListeners();
        hub.addReader(cursor -> new EveryListener<>(hub, cursor, listener, "replica", replica.firstLoad(), context));
        replica.onSnapshot(page(2, entry("", 1, counter(1)), entry("a", 2, GARBAGE)));
        eventually().untilAsserted(() -> assertThat(listener.values()).containsExactly(Counter.of(1)));
    }

    @Test
    void undecodableEntryOfASnapshotIsReportedToListenersOfTheMap() {
        MapRecorder<Counter> listener = new MapRecorder<>();
        replica.mapListeners().add(listener);
        replica.onSnapshot(page(2, entry("a", 1, counter(1)), entry("b", 2, GARBAGE)));
        eventually().untilAsserted(() -> {
            assertThat(listener.entries()).containsOnlyKeys("a");
            assertThat(listener.errors()).hasSize(1);
        });
    }

    @Test
    void eachResetIsLoggedWithItsCause() {
        Logger log = (Logger) LoggerFactory.getLogger("io.distsync.ListenerTask");
        ListAppender<ILoggingEvent> logged = new ListAppender<>();
        Level level = log.getLevel();
        logged.start();
        log.addAppender(logged);
        log.setLevel(Level.DEBUG);
        try {
            List<Version> received = new CopyOnWriteArrayList<>();
            StateHub<Counter> hub = replica.stateListeners();
            SyncListenerCallbacks<Counter> slow = state -> received.add(state.version());
            hub.addReader(cursor -> new EveryListener<>(hub, cursor, slow, "replica", replica.firstLoad(), context));

            // The states of one call are published together, so they overflow the buffer of any listener.
            replica.onChanges(LongStream.rangeClosed(1, 300)
                    .mapToObj(i -> change("", i, counter(i)))
                    .toList());
            eventually().untilAsserted(() -> assertThat(received).containsExactly(version(300)));
            replica.onReset(version(300), version(900));
            replica.onSnapshot(page(900, entry("", 300, counter(300))));
            eventually().untilAsserted(() -> assertThat(received).containsExactly(version(300), version(300)));

            assertThat(logged.list)
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .satisfiesExactly(
                            line -> assertThat(line).contains(slow.name() + " is reset", "listener buffer"),
                            line -> assertThat(line).contains(slow.name() + " is reset", "trimmed, lost or rewound"));
        } finally {
            log.setLevel(level);
            log.detachAppender(logged);
        }
    }

    private Map<String, Long> revisions() {
        Map<String, Long> revisions = new HashMap<>();
        replica.contents()
                .copy()
                .forEach((key, value) -> revisions.put(key, value.version().revision()));
        return revisions;
    }

    private Payload counter(long value) {
        return Payload.of(Counter.of(value), format);
    }

    private static Version version(long revision) {
        return new Version(1, revision, revision);
    }

    private static Page page(long head, Entry... entries) {
        return new Page(version(head), List.of(entries), false);
    }

    private static Entry entry(String key, long revision, Payload payload) {
        return new Entry(key, payload, version(revision), null);
    }

    private static Change change(String key, long revision, @Nullable Payload payload) {
        return new Change(
                version(revision),
                revision - 1,
                key,
                Version.ABSENT,
                payload,
                payload == null ? Change.Cause.DELETE : Change.Cause.WRITE,
                new RequestId(1, revision),
                0,
                1);
    }
}
