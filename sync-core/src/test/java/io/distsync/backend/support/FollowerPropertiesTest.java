package io.distsync.backend.support;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Change;
import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Subscription;
import io.distsync.internal.backend.feed.MergingListener;
import io.distsync.internal.concurrent.MemoryBudget;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Runs a follower under random faults of the feed and the history, while subscriptions of all kinds start and end. A listener must never
 * see a gap or a duplicate without a reset, and it must converge to the store when the faults end.
 */
class FollowerPropertiesTest {

    private static final List<String> KEYS = List.of("a", "b", "c", "d", "e", "f", "g");

    @Test
    void subscriptionsThatShareAFollowerEndEqualToTheStore() {
        RandomTrials.run(3_000, random -> new Chaos(random).run());
    }

    private abstract static class CheckingListener extends RecordingListener {

        abstract void assertEqualTo(ScriptedTopic topic);
    }

    /** Asserts that the changes form a chain from the start, the last reset or the last snapshot. */
    private static class ChainListener extends CheckingListener {

        private final boolean logOnly;
        private final boolean merges;
        private final List<Change> sinceReset = new ArrayList<>();
        private Version position = Version.ABSENT;
        private boolean morePages;

        private ChainListener(boolean logOnly, boolean merges) {
            this.logOnly = logOnly;
            this.merges = merges;
        }

        @Override
        void assertEqualTo(ScriptedTopic topic) {
            assertThat(position).isEqualTo(topic.head());
            assertThat(sinceReset).isEqualTo(topic.log().subList(topic.size() - sinceReset.size(), topic.size()));
            if (!logOnly) {
                assertThat(replica).isEqualTo(topic.versions());
            }
        }

        @Override
        void beginAt(Version start, Map<String, Version> versions) {
            position = start;
            super.beginAt(start, versions);
        }

        @Override
        public void onSnapshot(Page page) {
            assertThat(logOnly).isFalse();
            if (!morePages) {
                position = page.head();
            }
            morePages = page.more();
            super.onSnapshot(page);
        }

        @Override
        public void onChanges(List<Change> commit) {
            assertThat(morePages && !merges).isFalse();
            assertThat(commit).hasSize(commit.get(0).count());
            for (int i = 0; i < commit.size(); i++) {
                assertThat(commit.get(i).index()).isEqualTo(i);
                assertThat(HashChain.continues(position, commit.get(i)))
                        .as("%s continues %s", commit.get(i), position)
                        .isTrue();
                position = commit.get(i).version();
            }
            sinceReset.addAll(commit);
            super.onChanges(commit);
        }

        @Override
        public void onReset(Version from, Version to) {
            assertThat(from).isEqualTo(position);
            assertThat(morePages && !merges).isFalse();
            position = to;
            morePages = false;
            sinceReset.clear();
            super.onReset(from, to);
        }
    }

    /** Asserts that versions increase and that each change names the last delivered version of its key. */
    private static final class KeyListener extends CheckingListener {

        private final Set<String> keys;
        private Version last = Version.ABSENT;
        private final Map<String, Version> newest = new HashMap<>();
        private final Map<String, Version> current = new HashMap<>();

        private KeyListener(Set<String> keys) {
            this.keys = keys;
        }

        @Override
        void assertEqualTo(ScriptedTopic topic) {
            Map<String, Version> expected = new TreeMap<>(topic.versions());
            expected.keySet().retainAll(keys);
            assertThat(replica).isEqualTo(expected);
        }

        @Override
        void beginAt(Version start, Map<String, Version> versions) {
            last = start;
            current.putAll(versions);
            current.keySet().retainAll(keys);
            super.beginAt(start, current);
        }

        @Override
        public void onSnapshot(Page page) {
            current.clear();
            newest.clear();
            last = page.head();
            keys.forEach(key -> newest.put(key, page.head()));
            page.entries().forEach(entry -> {
                newest.put(entry.key(), entry.version());
                current.put(entry.key(), entry.version());
            });
            super.onSnapshot(page);
        }

        @Override
        public void onChanges(List<Change> commit) {
            for (Change change : commit) {
                assertThat(change.version().isNewerThan(last))
                        .as("%s is newer than the previously delivered %s", change, last)
                        .isTrue();
                last = change.version();
                assertThat(change.version().isNewerThan(newest.getOrDefault(change.key(), Version.ABSENT)))
                        .as("%s is newer than the last version of its key", change)
                        .isTrue();
                assertThat(change.previous()).isEqualTo(current.getOrDefault(change.key(), Version.ABSENT));
                newest.put(change.key(), change.version());
                if (change.isTombstone()) {
                    current.remove(change.key());
                } else {
                    current.put(change.key(), change.version());
                }
            }
            super.onChanges(commit);
        }
    }

    /** A store and a network with random faults. */
    private static final class Chaos {

        private final RandomValues random;
        private final ScriptedTopic topic = new ScriptedTopic();
        private final VirtualTime time = new VirtualTime();
        private final List<Runnable> network = new ArrayList<>();
        private final Map<CheckingListener, Subscription> open = new LinkedHashMap<>();
        private final MemoryBudget budget = new MemoryBudget();
        private final Follower follower;
        private @Nullable AssertionError failure;
        private Version former = Version.ABSENT;
        private Map<String, Version> formerEntries = Map.of();

        private Chaos(RandomValues random) {
            this.random = random;
            sometimes(() -> budget.setLimit(random.between(1_000, 20_000)));
            this.follower = new Follower("t", topic::read, topic::history, time, budget, random.between(1, 4));
        }

        private void run() {
            times(random.below(10), this::commit);
            rememberPosition();
            times(random.below(10), this::commit);
            sometimes(() -> topic.rewindTo(random.below(topic.size() + 1)));
            sometimes(() -> topic.trimTo(random.below(12)));
            network.clear();
            topic.holdReads();
            subscribe();
            if (random.below(2) == 0) {
                follower.connected();
            }
            follower.start();
            times(random.count(0, 299), this::step);
            endFaults();
            if (failure != null) {
                throw failure;
            }
            for (CheckingListener listener : open.keySet()) {
                assertThat(listener.state()).isEqualTo(FeedState.CURRENT);
                listener.assertEqualTo(topic);
            }
            if (open.isEmpty()) {
                follower.close(); // Without a subscription, the follower may lack a position and buffer the feed.
            }
            assertThat(budget.used()).as("buffered bytes").isZero();
        }

        private void rememberPosition() {
            former = topic.head();
            formerEntries = topic.versions();
        }

        /** Subscribes with a snapshot, or from a former head. */
        private void subscribe() {
            Set<String> keys = Set.copyOf(KEYS.subList(random.below(2), random.between(2, 4)));
            Scope scope =
                    List.of(Scope.entries(), Scope.log(), Scope.keys(keys)).get(random.below(3));
            boolean merges = random.below(2) == 0;
            CheckingListener listener = scope instanceof Scope.Keys
                    ? new KeyListener(keys)
                    : new ChainListener(scope instanceof Scope.Log, merges);
            Version start = random.below(3) == 0 ? former : Version.ABSENT;
            if (!start.isAbsent()) {
                listener.beginAt(start, formerEntries);
            }
            open.put(
                    listener,
                    follower.subscribe(start, scope, merges ? new Merging(listener) : new FailureCapture(listener)));
        }

        private void unsubscribe() {
            if (!open.isEmpty()) {
                Objects.requireNonNull(open.remove(open.keySet().iterator().next()))
                        .close();
            }
        }

        private void step() {
            switch (random.below(25)) {
                case 0, 1, 2, 3, 4 -> commit();
                case 5, 6, 7, 8 -> arrive(random.below(3)); // nearly in order
                case 9 -> arrive(random.below(Math.max(1, network.size())));
                case 10 -> lose();
                case 11, 12, 13, 19, 20 -> respond();
                case 14 -> sometimes(this::fail);
                case 15 -> sometimes(() -> topic.rewindTo(Math.max(0, topic.size() - random.below(8))));
                case 16 -> sometimes(topic::openEpoch);
                case 17 -> sometimes(() -> topic.trimTo(random.below(12)));
                case 18 -> checkHead();
                case 21 -> subscribe();
                case 22 -> sometimes(this::unsubscribe);
                case 23 -> rememberPosition();
                default -> sometimes(this::reconnect);
            }
        }

        private void commit() {
            String[] mutations = new String[1 + random.below(3)];
            for (int i = 0; i < mutations.length; i++) {
                String key = KEYS.get(random.below(KEYS.size()));
                mutations[i] = (random.below(4) == 0 && topic.versions().containsKey(key) ? "-" : "") + key;
            }
            List<Change> commit = topic.commit(mutations);
            if (random.below(3) > 0) {
                send(commit);
            } else {
                commit.forEach(change -> send(List.of(change)));
            }
        }

        private void send(List<Change> changes) {
            times(random.below(8) == 0 ? 2 : 1, () -> network.add(() -> follower.live(changes)));
        }

        private void checkHead() {
            Version head = topic.head();
            network.add(() -> follower.head(head));
        }

        private void arrive(int index) {
            if (index < network.size()) {
                network.remove(index).run();
            }
        }

        private void lose() {
            if (!network.isEmpty()) {
                network.remove(random.below(network.size()));
            }
        }

        private void respond() {
            if (topic.pendingReads() == 0) {
                time.advance(Duration.ofSeconds(random.below(3)));
            } else if (random.below(3) == 0) {
                topic.evaluateNext();
            } else {
                topic.completeAt(random.below(topic.pendingReads()));
            }
        }

        private void fail() {
            if (topic.pendingReads() > 0) {
                topic.failNext();
            }
        }

        private void reconnect() {
            follower.disconnected();
            times(random.below(4), this::commit);
            times(random.below(4), this::lose);
            follower.connected();
        }

        /** Ends the faults, reports the final head and completes all reads. */
        private void endFaults() {
            while (!network.isEmpty()) {
                arrive(random.below(network.size()));
            }
            follower.connected();
            follower.head(topic.head());
            topic.completeReadsAtOnce();
            for (int i = 0; i < 1_000 && (topic.pendingReads() > 0 || time.pendingTasks() > 0); i++) {
                if (topic.pendingReads() > 0) {
                    topic.completeNext();
                } else {
                    time.advanceToNextTask();
                }
            }
        }

        private void sometimes(Runnable action) {
            if (random.below(3) == 0) {
                action.run();
            }
        }

        private static void times(int count, Runnable action) {
            for (int i = 0; i < count; i++) {
                action.run();
            }
        }

        private final class Merging extends FailureCapture implements MergingListener {

            Merging(RecordingListener listener) {
                super(listener);
            }
        }

        /** Keeps the first failed assertion, because a follower catches the exceptions of its listener. */
        private class FailureCapture implements ChangeListener {

            private final RecordingListener listener;

            FailureCapture(RecordingListener listener) {
                this.listener = listener;
            }

            @Override
            public void onSnapshot(Page page) {
                keep(() -> listener.onSnapshot(page));
            }

            @Override
            public void onChanges(List<Change> changes) {
                keep(() -> listener.onChanges(changes));
            }

            @Override
            public void onReset(Version from, Version to) {
                keep(() -> listener.onReset(from, to));
            }

            @Override
            public void onState(FeedState state) {
                keep(() -> listener.onState(state));
            }

            private void keep(Runnable call) {
                try {
                    call.run();
                } catch (AssertionError e) {
                    failure = failure == null ? e : failure;
                }
            }
        }
    }
}
