package io.distsync.boot.web;

import static io.distsync.boot.web.Receiver.REMOVED;
import static io.distsync.boot.web.Receiver.TOPIC;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.MapReplica;
import io.distsync.RemoteBackend;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.web.Receiver.Form;
import io.distsync.boot.web.Receiver.Range;
import io.distsync.error.SkippedChangesException;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.deployment.NodeState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests one contract on every form of consumer, for each range that the form can follow. */
@ParameterizedClass(name = "{0} of {1}")
@MethodSource("consumers")
class ConsumerContractTest {

    private static final int COMMITS_WITHIN_LOG = 300;
    private static final int COMMITS_BEYOND_LOG = 700;
    private static final String OTHER_KEY = "us/a";

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final RemoteBackend backend = new RemoteBackend(store);
    private final SyncService node = SyncService.builder(backend).timeout(BOUND).build();
    private final SyncMap<Integer> map = node.map(TOPIC);
    private final CompletableFuture<Boolean> unblocked = new CompletableFuture<>();
    private final Form form;
    private final Range range;
    private final List<String> keys;
    private final Receiver receiver;

    ConsumerContractTest(Form form, Range range) {
        this.form = form;
        this.range = range;
        this.keys = List.of(range.key(), "eu/b", OTHER_KEY);
        this.receiver = new Receiver(node, form, range);
    }

    static Stream<Arguments> consumers() {
        return Stream.of(Form.values()).flatMap(form -> form.ranges().stream().map(range -> Arguments.of(form, range)));
    }

    @AfterEach
    void close() {
        unblocked.complete(true);
        receiver.close();
        node.close();
        backend.close();
        store.close();
    }

    @Test
    @DisplayName("F55: a consumer receives the contents, and then each commit once and in order")
    void receivesContentsAndThenEachCommit() throws InterruptedException {
        startAt(3);

        write(4, 10);
        backend.miss(() -> write(11, 20));
        backend.remove(TOPIC, keys);
        write(21, 21);

        assertReceives(4, 20);
        assertThat(receiver.next()).isEqualTo(inRange(REMOVED));
        assertReceives(21, 21);
        assertThat(receiver.resets()).isZero();
    }

    @Test
    @DisplayName("F55: a consumer begins at the node's own write, although the feed lags")
    void beginsAtTheOwnWrite() throws InterruptedException {
        write(0, 0);
        map.replicaAsync().join();
        DistributedSync<Integer> handle = open(range.key());
        backend.holdFeed();
        write(1, 1);
        handle.put(2);

        receiver.start();
        backend.releaseFeed();

        Map<String, Integer> contents = new HashMap<>(inRange(1));
        contents.put(range.key(), 2);
        assertThat(receiver.next()).isEqualTo(contents);
        assertContinuesWith(3);
    }

    @Test
    @DisplayName("F56: no view is behind a consumer")
    void noViewIsBehind() throws InterruptedException {
        startAt(0);
        // A commit changes many views, so that the consumer has time to run between two of them.
        List<String> manyKeys = Stream.concat(
                        keys.stream(), IntStream.range(0, 30).mapToObj(i -> "us/" + i))
                .toList();
        backend.write(TOPIC, manyKeys, "0");
        receiver.next();
        List<DistributedSync<Integer>> handles =
                manyKeys.stream().map(this::open).toList();
        MapReplica<Integer> replica = map.replicaAsync().join();
        BlockingQueue<Integer> oldest = new LinkedBlockingQueue<>();
        receiver.inEachCall(() -> oldest.add(handles.stream()
                .map(DistributedSync::get)
                .reduce(replica.get(OTHER_KEY).orElseThrow().value(), Math::min)));

        for (int value = 1; value <= 50; value++) {
            backend.write(TOPIC, manyKeys, String.valueOf(value));

            assertThat(oldest.poll(BOUND.toSeconds(), TimeUnit.SECONDS))
                    .as("oldest value in a view")
                    .isEqualTo(value);
        }
    }

    @Test
    @DisplayName("F57: a slow consumer continues from the buffer")
    void slowConsumerContinuesFromTheBuffer() throws InterruptedException {
        fallBehindUntil(20);

        assertReceives(2, 20);
        assertThat(backend.changesRead()).isZero();
    }

    @Test
    @DisplayName("F57: a consumer behind the buffer continues from the log, and a browser receives new contents")
    void slowConsumerContinuesFromTheLog() throws InterruptedException {
        NodeState.of(backend).memoryBudget().setLimit(10_000);

        fallBehindUntil(COMMITS_WITHIN_LOG);

        if (form == Form.BROWSER) {
            assertGapUntil(COMMITS_WITHIN_LOG);
            assertThat(backend.changesRead()).isZero();
        } else {
            assertReceives(2, COMMITS_WITHIN_LOG);
            assertContinuesWith(COMMITS_WITHIN_LOG + 1);
            assertThat(receiver.resets()).isZero();
            assertThat(backend.changesRead()).isPositive();
        }
    }

    @Test
    @DisplayName("F57: a consumer behind the log receives one reset, and a publisher fails")
    void consumerBehindTheLogIsReset() throws InterruptedException {
        NodeState.of(backend).memoryBudget().setLimit(10_000);

        fallBehindUntil(COMMITS_BEYOND_LOG);

        assertGapUntil(COMMITS_BEYOND_LOG);
    }

    @Test
    @DisplayName("F57: a gap in the feed of the node causes one reset, and a publisher fails")
    void gapInTheFeedCausesAReset() throws InterruptedException {
        startAt(0);

        backend.miss(() -> write(1, COMMITS_BEYOND_LOG));

        assertGapUntil(COMMITS_BEYOND_LOG);
    }

    @Test
    @DisplayName("F59: an undecodable entry affects only the ranges that contain it")
    void undecodableEntryAffectsOnlyItsRanges() throws InterruptedException {
        map.replicaAsync().join();
        startAt(0);
        DistributedSync<Integer> handle = open(range.key());

        if (!range.contains(OTHER_KEY)) {
            backend.write(TOPIC, List.of(OTHER_KEY), "?");
        }
        backend.write(TOPIC, List.of(range.key()), "1");

        assertThat(receiver.next()).isEqualTo(Map.of(range.key(), 1));
        assertThat(receiver.seesTrouble())
                .as("trouble outside the range; errors: %s", receiver.errors())
                .isFalse();

        backend.write(TOPIC, List.of(range.key()), "?");

        eventually().until(() -> receiver.seesTrouble() && !handle.status().isCurrent());
        assertThat(handle.get()).isOne();
        if (form == Form.PUBLISHER) {
            assertFailsWith(UndecodableStateException.class);
        } else {
            assertContinuesWith(2);
        }
    }

    private DistributedSync<Integer> open(String key) {
        return (key.isEmpty() ? node.syncAsync(TOPIC) : map.syncAsync(key)).join();
    }

    /** Commits each of the values to all keys. */
    private void write(int first, int last) {
        IntStream.rangeClosed(first, last).forEach(value -> backend.write(TOPIC, keys, String.valueOf(value)));
    }

    private Map<String, Integer> inRange(int value) {
        return keys.stream().filter(range::contains).collect(Collectors.toMap(key -> key, key -> value));
    }

    private void startAt(int value) throws InterruptedException {
        write(0, value);
        receiver.start();
        assertReceives(value, value);
    }

    /** Blocks the consumer in its call for the value 1 while the later values are written. */
    private void fallBehindUntil(int last) throws InterruptedException {
        startAt(0);
        receiver.inEachCall(unblocked::join);
        assertContinuesWith(1);
        write(2, last);
        unblocked.complete(true);
    }

    private void assertReceives(int first, int last) throws InterruptedException {
        for (int value = first; value <= last; value++) {
            assertThat(receiver.next()).isEqualTo(inRange(value));
        }
    }

    private void assertContinuesWith(int value) throws InterruptedException {
        write(value, value);
        assertReceives(value, value);
    }

    private void assertGapUntil(int last) throws InterruptedException {
        if (form == Form.PUBLISHER) {
            assertFailsWith(SkippedChangesException.class);
        } else {
            assertReceives(last, last);
            assertContinuesWith(last + 1);
            assertThat(receiver.resets()).isOne();
        }
    }

    private void assertFailsWith(Class<? extends Throwable> type) {
        eventually()
                .untilAsserted(
                        () -> assertThat(receiver.errors()).singleElement().isInstanceOf(type));
    }
}
