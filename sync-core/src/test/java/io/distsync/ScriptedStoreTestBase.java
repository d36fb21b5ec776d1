package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.ScriptedBackend.Fault;
import io.distsync.backend.Commit;
import io.distsync.backend.RequestId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;

/** Gives each test a store that its nodes reach through {@link ScriptedBackend} connections. */
@Timeout(60)
abstract class ScriptedStoreTestBase {

    static final Duration SHORT_TIMEOUT = Duration.ofMillis(300);

    final List<ScriptedBackend> connections = new ArrayList<>();
    Nodes nodes;

    @BeforeEach
    void openStore() {
        ScriptedFixture fixture = new ScriptedFixture();
        nodes = new Nodes(new ServiceFixture() {
            @Override
            public ScriptedBackend connect() {
                ScriptedBackend connection = fixture.connect();
                connections.add(connection);
                return connection;
            }

            @Override
            public Map<Capability, String> missing() {
                return Map.of();
            }

            @Override
            public void advance(Duration time) {
                fixture.advance(time);
            }

            @Override
            public void close() {
                connections.forEach(connection -> connection.always(Fault.pass()));
                assertThat(connections)
                        .allSatisfy(connection -> assertThat(connection.openFeeds())
                                .as("open feeds")
                                .isZero());
                fixture.close();
            }
        });
    }

    @AfterEach
    void closeStore() {
        nodes.close();
    }

    /** The kinds of write, each with the result of applying it once to a stored 10. */
    enum Write {
        UPDATE(11) {
            @Override
            CompletableFuture<?> start(SyncService node, Topic<Counter> topic) {
                return node.optimisticUpdateAsync(topic, state -> state.plus(1));
            }
        },
        SEND(50) {
            @Override
            CompletableFuture<?> start(SyncService node, Topic<Counter> topic) {
                return node.sendAsync(topic, Counter.of(50));
            }
        },
        COMPARE_AND_SET(60) {
            @Override
            CompletableFuture<?> start(SyncService node, Topic<Counter> topic) {
                return node.compareAndSetAsync(
                        topic, node.fetchLatest(topic).orElseThrow().version(), Counter.of(60));
            }
        },
        DELETE(null) {
            @Override
            CompletableFuture<?> start(SyncService node, Topic<Counter> topic) {
                return node.deleteAsync(topic);
            }
        },
        PUT(70) {
            @Override
            CompletableFuture<?> start(SyncService node, Topic<Counter> topic) {
                return node.map(topic).putAsync("", Counter.of(70));
            }
        },
        COMMIT(80) {
            @Override
            CompletableFuture<?> start(SyncService node, Topic<Counter> topic) {
                return node.map(topic).commitAsync(commit -> commit.put("", Counter.of(80)));
            }
        };

        private final @Nullable Long expected;

        Write(@Nullable Integer expected) {
            this.expected = expected == null ? null : expected.longValue();
        }

        abstract CompletableFuture<?> start(SyncService node, Topic<Counter> topic);

        void assertAppliedOnce(SyncService node, Topic<Counter> topic) {
            Long stored =
                    node.fetchLatest(topic).map(state -> state.value().value()).orElse(null);
            assertThat(stored).isEqualTo(expected);
        }
    }

    /** Returns the connection of the most recently opened node. */
    ScriptedBackend connection() {
        return connections.get(connections.size() - 1);
    }

    List<RequestId> requests() {
        return connection().attempts().stream().map(Commit::request).toList();
    }
}
