package io.distsync.boot.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.Topic;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Compares a page with a model of the store, under random commits, lags, lost histories, cut connections and resumes. */
class StreamModelTest {

    private enum Kind {
        MAP,
        PREFIX,
        ENTRY,
        STATE
    }

    @Test
    @DisplayName("F45: after each message, a page equals the store at the position of its id")
    void pageEqualsTheStoreAtEachId() {
        Set<String> covered = new TreeSet<>();
        RandomTrials.run(250, random -> {
            try (Trial trial = new Trial(random, covered)) {
                trial.run();
            }
        });
        assertThat(covered).containsExactly("cut message", "filtered resume", "new contents", "resume");
    }

    private static final class Trial implements AutoCloseable {

        private static final List<String> KEYS = List.of("", "a/1", "a/2", "a/3", "b/1", "b/2");

        private final RandomValues random;
        private final Set<String> covered;
        private LocalSyncBackend store = LocalSyncBackend.create();
        private final List<Node> nodes = List.of(new Node(store), new Node(store));
        private final List<Runnable> closers = new ArrayList<>(List.of(store::close));

        /** The nodes write until the history is lost, so that their views also hold writes that are ahead of the feed. */
        private List<Node> writers = nodes;

        private final Topic<Long> topic;
        private final Kind kind;
        private final boolean filtered;
        private final int bulk;
        private final Tab tab = new Tab(this::check);

        /** The expected page after each commit. The values are unique, so each write changes the page. */
        private final List<Map<String, String>> history = new ArrayList<>(List.of(Map.of()));

        private final Map<Version, Integer> commitOf = new HashMap<>(Map.of(Version.ABSENT, 0));
        private final Map<String, Long> stored = new HashMap<>();
        private long nextValue;
        private int shownCommit;
        private boolean justResumed;
        private @Nullable Wire wire;

        Trial(RandomValues random, Set<String> covered) {
            this.random = random;
            this.covered = covered;
            topic = Topic.of("model", Long.class).withRetention(Retention.changes(256));
            kind = random.of(Kind.MAP, Kind.MAP, Kind.PREFIX, Kind.ENTRY, Kind.STATE);
            filtered = random.below(2) == 1;
            bulk = random.below(6) == 1 ? 750 : 0;
        }

        void run() {
            for (int from = 0; from < bulk; from += 250) {
                commitMany(from);
            }
            connect();
            for (int steps = random.count(1, 120); steps > 0; steps--) {
                step();
            }
            nodes.forEach(Node::release);
            wire().drain();

            assertThat(wire().failures).isEmpty();
            assertThat(tab.values()).isEqualTo(history.get(history.size() - 1));
            assertThat(tab.statuses()).last().isEqualTo("CURRENT");
        }

        private void step() {
            switch (random.below(16)) {
                case 0, 1, 2, 3, 4 -> wire().move();
                case 5, 6, 7, 8, 9 -> commit(random.list(1, 3, this::anyKey), 4);
                case 10 -> connect();
                case 11 -> cutAndConnect();
                case 12 -> nodes.get(random.below(2)).hold();
                case 13 -> nodes.forEach(Node::release);
                case 14 -> wire().protocol.keepAlive();
                default -> {
                    int rare = random.below(8);
                    if (rare == 1) {
                        loseHistory();
                    } else if (rare == 2) {
                        commitMany(0);
                        commitMany(0); // trims the log
                    }
                }
            }
        }

        private void loseHistory() {
            long epoch = head().epoch();
            store = LocalSyncBackend.create();
            store.admin()
                    .orElseThrow()
                    .raiseEpoch(epoch + 1)
                    .toCompletableFuture()
                    .join();
            Node writer = new Node(store);
            writers = List.of(writer, writer);
            closers.addAll(List.of(writer::close, store::close));
            stored.clear();
            commit(List.of(anyKey()), 0);
            nodes.forEach(node -> node.failOver(store));
        }

        private Version head() {
            return store.read(topic.name(), Selection.none())
                    .toCompletableFuture()
                    .join()
                    .head();
        }

        private void commitMany(int from) {
            commit(IntStream.range(from, from + 250).mapToObj(i -> "a/bulk" + i).toList(), 0);
        }

        private String anyKey() {
            return bulk > 0 && random.below(2) == 1 ? "a/bulk" + random.below(bulk) : KEYS.get(random.below(6));
        }

        /** @param removals the inverse share of removals, or 0 for none */
        private void commit(List<String> keys, int removals) {
            writers.get(random.below(2)).service.map(topic).commit(commit -> {
                for (String key : new TreeSet<>(keys)) {
                    if (removals > 0 && random.below(removals) == 1) {
                        commit.delete(key);
                        stored.remove(key);
                    } else {
                        long value = 10 * nextValue++ + (removals == 0 ? nextValue % 4 : random.below(4));
                        commit.put(key, value);
                        stored.put(key, value);
                    }
                }
            });
            record();
        }

        private void record() {
            Map<String, String> page = new TreeMap<>();
            stored.forEach((key, value) -> {
                boolean inScope = switch (kind) {
                    case MAP -> true;
                    case PREFIX -> key.startsWith("a/");
                    case ENTRY -> key.equals("a/2");
                    case STATE -> key.isEmpty();
                };
                if (inScope && (!filtered || isVisible(key, value))) {
                    page.put(kind == Kind.ENTRY ? "" : key, "v" + value);
                }
            });
            history.add(page);
            Version head = head();
            commitOf.putIfAbsent(head, history.size() - 1);
            if (kind == Kind.ENTRY) {
                for (long revision = head.revision(); revision > 0; revision--) {
                    commitOf.putIfAbsent(new Version(head.epoch(), revision, 0), history.size() - 1);
                }
            }
        }

        private static boolean isVisible(String key, long value) {
            return !key.equals("b/2") && value % 10 != 3;
        }

        private void cutAndConnect() {
            byte[] piece = wire().protocol.next();
            if (piece != null && piece.length > 1) {
                tab.receive(piece, random.below(piece.length));
                covered.add("cut message");
            }
            connect();
        }

        private void connect() {
            Node node = nodes.get(random.below(2));
            SyncMap<Long> map = node.service.map(topic);
            SyncStream<Long> stream = switch (kind) {
                case MAP -> SyncStream.of(map);
                case PREFIX -> SyncStream.ofPrefix(map, "a/");
                case ENTRY -> SyncStream.ofEntry(map, "a/2");
                case STATE -> SyncStream.of(node.service.sync(topic));
            };
            Wire former = wire;
            justResumed = !tab.id().isEmpty();
            wire = new Wire((filtered ? stream.filter(Trial::isVisible) : stream).map(value -> "v" + value), tab);
            if (former != null) {
                former.close();
            }
        }

        private void check(JsonNode message) {
            Version position = Objects.requireNonNull(EventId.parse(tab.id())).position();
            // The view of an entry stands at the entry's last change, which may lie inside a commit.
            int commit = commitOf.getOrDefault(
                    position, commitOf.getOrDefault(new Version(position.epoch(), position.revision(), 0), -1));
            if (position.revision() == 0) {
                assertThat(tab.values()).isEmpty();
                shownCommit = 0;
                return;
            }
            assertThat(commit).as("the commit that ends at %s", position).isNotNegative();
            assertThat(tab.values()).isEqualTo(history.get(commit));
            boolean reset = message.get("reset").asBoolean();
            if (reset) {
                assertThat(message.path("changes").size())
                        .as("entries in the contents")
                        .isLessThanOrEqualTo(tab.values().size());
            } else if (shownCommit > 0) {
                Map<String, String> before = history.get(shownCommit);
                assertThat(commit).isGreaterThan(shownCommit);
                if (!justResumed) { // A resume goes straight to the present values.
                    assertThat(history.subList(shownCommit, commit))
                            .as("no gap")
                            .containsOnly(before);
                }
                for (JsonNode change : message.path("changes")) {
                    if (!change.get("present").asBoolean()) {
                        assertThat(before)
                                .as("a removed key was visible")
                                .containsKey(change.get("key").asString());
                    }
                }
            }
            note(reset ? "new contents" : filtered ? "filtered resume" : "resume", justResumed);
            justResumed = false;
            shownCommit = commit;
        }

        private void note(String situation, boolean happened) {
            if (happened) {
                covered.add(situation);
            }
        }

        private Wire wire() {
            return Objects.requireNonNull(wire);
        }

        @Override
        public void close() {
            nodes.forEach(Node::close);
            closers.forEach(Runnable::run);
        }
    }
}
