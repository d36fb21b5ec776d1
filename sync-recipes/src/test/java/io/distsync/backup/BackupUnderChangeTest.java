package io.distsync.backup;

import static io.distsync.backup.DirectStore.KEYS_ONLY;
import static io.distsync.backup.DirectStore.PERMANENT;
import static io.distsync.backup.DirectStore.PLAIN;
import static io.distsync.backup.DirectStore.key;
import static io.distsync.backup.DirectStore.leased;
import static io.distsync.backup.DirectStore.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Selection;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TimedPage;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.NotAppliedException;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Changes a topic between the requests of a backup. */
@SlowTest
class BackupUnderChangeTest extends BackupTestBase {

    private static final String TOPIC = "busy";

    @Test
    @DisplayName("K2: the copy is a state that the topic had")
    void copyIsAStateThatTheTopicHad() throws IOException {
        for (int seed = 0; seed < 40; seed++) {
            checkRandomChanges(
                    seed,
                    List.of(PLAIN, KEYS_ONLY, PERMANENT, PERMANENT.withLogPayloads(false))
                            .get(seed % 4));
        }
    }

    private void checkRandomChanges(int seed, TopicOptions options) throws IOException {
        Random random = new Random(seed);
        LocalSyncBackend busy = newStore();
        DirectStore store = new DirectStore(busy);
        store.fill(TOPIC, options, 2_500, "0");
        Map<Long, List<Entry>> states = new HashMap<>();
        Runnable change = () -> {
            List<Mutation> mutations = new ArrayList<>();
            for (int i = 1 + random.nextInt(40); i > 0; i--) {
                String key = key(random.nextBoolean() ? random.nextInt(6) * 500 : random.nextInt(2_600));
                mutations.add(
                        switch (random.nextInt(5)) {
                            case 0 -> Mutation.delete(key);
                            case 1 -> leased(key, Duration.ofHours(1));
                            default -> put(key, String.valueOf(random.nextInt()));
                        });
            }
            states.put(store.write(TOPIC, options, mutations).revision(), store.entries(TOPIC));
        };

        backUp(InterceptedBackend.before(busy, "peek", TOPIC, count -> change.run()));
        LocalSyncBackend copy = newStore();
        backups(copy).load(file, topic -> true);

        DirectStore restored = new DirectStore(copy);
        List<Entry> entries = restored.entries(TOPIC);
        long head = restored.head(TOPIC).revision();
        assertThat(states.entrySet()).as("seed %d", seed).anyMatch(state -> {
            List<Entry> unleased = state.getValue().stream()
                    .filter(entry -> entry.leaseId() == null)
                    .toList();
            int omitted = state.getValue().size() - unleased.size();
            boolean permanent = options.retention().equals(PERMANENT.retention());
            return head == state.getKey() + (permanent ? omitted : Math.min(1, omitted)) && unleased.equals(entries);
        });
    }

    @Test
    void longTopicOutlivesItsRetention() throws IOException {
        from.fill(TOPIC, PLAIN, 5_000, "0");

        backUp(InterceptedBackend.before(
                source, "peek", TOPIC, count -> from.fill(TOPIC, PLAIN, 750, String.valueOf(count))));
        restore(target);

        assertThat(to.contents()).isEqualTo(from.contents());
    }

    @Test
    void topicThatRewritesMoreKeysThanOneReadHoldsIsCutByItsLog() throws IOException {
        from.fill(TOPIC, PLAIN, 2_000, "0");

        backUp(InterceptedBackend.before(
                source, "peek", TOPIC, count -> from.fill(TOPIC, PLAIN, 2_000, String.valueOf(count))));
        restore(target);

        assertThat(to.entries(TOPIC)).hasSize(2_000);
        assertThat(to.entries(TOPIC).stream()
                        .map(entry -> entry.payload().integer())
                        .distinct())
                .hasSize(1);
        assertThat(to.entries(TOPIC).get(1_999).version()).isEqualTo(to.head(TOPIC));
    }

    @Test
    void topicThatCannotBeCutFailsTheBackup() {
        for (TopicOptions options : List.of(KEYS_ONLY, PLAIN)) {
            LocalSyncBackend busy = newStore();
            DirectStore store = new DirectStore(busy);
            store.write(TOPIC, options, List.of(leased("z", Duration.ofHours(1))));

            assertThatThrownBy(() -> backUp(InterceptedBackend.before(
                            busy, "peek", TOPIC, count -> store.fill(TOPIC, options, 1_250, "0"))))
                    .isInstanceOf(NotAppliedException.class)
                    .hasMessageContaining("topic 'busy' changes too many keys");
            assertThat(file).doesNotExist();
        }
    }

    @Test
    void topicThatIsRewoundIsReadAgain() throws IOException {
        LocalSyncBackend promoted = newStore();
        DirectStore survivor = new DirectStore(promoted);
        from.fill(TOPIC, PLAIN, 3_000, "{}");
        survivor.fill(TOPIC, PLAIN, 1_500, "2");
        AtomicInteger pages = new AtomicInteger();
        SyncBackend failingOver = new InterceptedBackend(source, (operation, topic, request) -> request.get()) {
            @Override
            public CompletionStage<TimedPage> peekTimed(String topic, Selection selection, int maxBytes) {
                boolean lost = topic.equals(TOPIC) && pages.incrementAndGet() > 3;
                return (lost ? promoted : source).admin().orElseThrow().peekTimed(topic, selection, maxBytes);
            }
        };

        BackupSummary summary = backUp(failingOver);
        restore(target);

        assertThat(to.contents()).isEqualTo(survivor.contents());
        assertThat(summary.entries()).isEqualTo(1_500);
    }

    @Test
    void topicThatIsDroppedIsLeftOut() throws IOException {
        from.fill(TOPIC, PLAIN.withIdleMillis(60_000), 3_000, "{}");
        StoreAdmin empty = newStore().admin().orElseThrow();
        AtomicInteger pages = new AtomicInteger();
        SyncBackend dropping = new InterceptedBackend(source, (operation, topic, request) -> {
            if (topic.equals(TOPIC) && pages.addAndGet(operation.equals("peek") ? 1 : 0) > 2) {
                return operation.equals("peek") ? empty.peekTimed(topic, Selection.none(), 1) : empty.describe(topic);
            }
            return request.get();
        });

        backUp(dropping);
        restore(target);

        assertThat(to.contents()).isEmpty();
    }

    @Test
    void logThatIsTrimmedMeanwhileIsNotStored() throws IOException {
        from.fill(TOPIC, PERMANENT, 1_500, "1");

        BackupSummary summary = backUp(InterceptedBackend.before(source, "history", TOPIC, count -> {
            if (count == 1) {
                from.write(TOPIC, put("last", "2"));
            }
        }));
        restore(target);

        assertThat(summary.changes()).isZero();
        assertThat(to.contents()).isEqualTo(from.contents());
    }

    @Test
    void fencesAreReadAfterTheEntries() throws IOException {
        from.write("small", put("", "1"));
        from.fill("large", PLAIN, 1_500, "1");
        AtomicLong tokens = new AtomicLong();

        backUp(new InterceptedBackend(source, (operation, topic, request) -> {
            if (operation.equals("peek") && !topic.startsWith("sync.")) {
                from.fence(topic, "writer", new Version(1, tokens.incrementAndGet(), 0));
            }
            return request.get();
        }));
        restore(target);

        assertThat(to.contents()).isEqualTo(from.contents());
    }
}
