package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.context.ServiceContext;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A former primary acknowledges a write after the feed has moved to a new one, which lacks that write. */
class LostResultsTest {

    private static final Topic<Integer> TOPIC = Topic.of("lost", Integer.class).withInitial(() -> 0);
    private static final Duration BOUND = Duration.ofSeconds(4);

    private final VirtualTime time = new VirtualTime();
    private final LocalSyncBackend formerPrimary =
            LocalSyncBackend.builder().time(time).scheduler(time).build();
    private final LocalSyncBackend primary =
            LocalSyncBackend.builder().time(time).scheduler(time).build();
    private final RemoteBackend connection = new RemoteBackend(primary);
    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(1, 1, 1, TimeUnit.SECONDS, new SynchronousQueue<>()) {
                @Override
                public void execute(Runnable task) {
                    task.run();
                }
            };
    private volatile SyncBackend writtenTo = primary;
    private final AtomicInteger reads = new AtomicInteger();
    private final SyncMap<Integer> map = ScheduledService.create(
                    new ForwardingSyncBackend(connection) {
                        @Override
                        public CompletionStage<CommitResult> commit(Commit commit) {
                            return writtenTo.commit(commit);
                        }

                        @Override
                        public CompletionStage<Page> read(String topic, Selection selection) {
                            reads.incrementAndGet();
                            return super.read(topic, selection);
                        }
                    },
                    time,
                    time,
                    threads,
                    new ServiceContext.Settings(BOUND, BOUND, 10, 0, TopicOptions.Retention.changes(256)))
            .map(TOPIC);
    private final MapReplica<Integer> replica = Nodes.join(map.replicaAsync());
    private final DistributedSync<Integer> handle = Nodes.join(map.syncAsync("a"));

    @AfterEach
    void close() {
        connection.close();
        primary.close();
        formerPrimary.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("F5: views drop an acknowledged write that the store does not have")
    void lostResultEnds(boolean otherKeysChange) {
        writtenTo = formerPrimary;
        Nodes.join(map.putAsync("a", 1));
        assertThat(handle.get()).isOne();
        if (otherKeysChange) {
            time.advance(Duration.ofMillis(1));
            connection.write(TOPIC, List.of("b", "c"), "2");
        }

        time.advance(BOUND);

        assertThat(handle.get()).isZero();
        assertThat(replica.get("a")).isEmpty();
    }

    @Test
    @DisplayName("F54: a result stays while the feed is only late")
    void storedResultStays() {
        connection.holdFeed();
        Nodes.join(map.putAsync("a", 1));

        time.advance(BOUND.multipliedBy(10));

        assertThat(handle.get()).isOne();
        assertThat(replica.get("a")).isPresent();
        assertThat(replica.status().isCurrent()).isTrue();
    }

    @Test
    void feedThatKeepsUpCausesNoRead() {
        for (int i = 0; i < 10; i++) {
            connection.holdFeed();
            Nodes.join(map.putAsync("a", i));
            time.advance(Duration.ofSeconds(1));
            connection.releaseFeed();
        }
        time.advance(BOUND);

        assertThat(reads).hasValue(0);
    }
}
