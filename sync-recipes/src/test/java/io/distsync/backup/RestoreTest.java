package io.distsync.backup;

import static io.distsync.backup.DirectStore.PLAIN;
import static io.distsync.backup.DirectStore.key;
import static io.distsync.backup.DirectStore.leased;
import static io.distsync.backup.DirectStore.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Mutation;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.version.Version;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@SlowTest
class RestoreTest extends BackupTestBase {

    /** Ends a restore without giving it a chance to react. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    @Test
    @DisplayName("K8: a restore that is killed at any request is never taken for complete")
    void restoreKilledAtAnyRequestIsNeverCompleteAndIsTakenOver() throws IOException {
        fillSource();
        backUp(source);
        Map<String, List<Object>> expected = from.contents();
        Random random = new Random(7);
        int kills = 0;
        for (boolean finished = false; !finished; kills++) {
            LocalSyncBackend store = newStore();
            DirectStore direct = new DirectStore(store);
            finished = restoreUntil(store, kills / 2, kills % 2 == 0);
            switch (backups(store).restoreState()) {
                case NONE -> assertThat(direct.topics()).isEmpty();
                case COMPLETE -> assertThat(direct.contents()).isEqualTo(expected);
                case UNFINISHED -> {
                    assertThatThrownBy(() -> backups(store).backUp(OutputStream.nullOutputStream()))
                            .hasMessageContaining("unfinished restore");
                    restoreUntil(store, 60 + random.nextInt(40), random.nextBoolean());
                }
            }

            restore(store);

            assertThat(direct.contents()).as("kill %d", kills).isEqualTo(expected);
            assertThat(direct.log("journal")).hasSize(1_103);
            assertThat(direct.write("state", put("", "2")).epoch())
                    .isGreaterThan(from.head("state").epoch());
        }
        assertThat(kills).isGreaterThan(40);
    }

    /** Returns false if the restore was killed before or after the request with the given number. */
    private boolean restoreUntil(SyncBackend store, int fatal, boolean before) throws IOException {
        AtomicInteger requests = new AtomicInteger();
        try {
            restore(new InterceptedBackend(store, (operation, topic, request) -> {
                if (requests.getAndIncrement() < fatal) {
                    return request.get();
                }
                if (!before) {
                    var unused = request.get();
                }
                throw new Killed();
            }));
            return true;
        } catch (Killed expected) {
            return false;
        }
    }

    @Test
    void lostRequestsAndRepliesAreRetried() throws IOException {
        fillSource();
        backUp(source);
        for (int seed = 0; seed < 10; seed++) {
            Random random = new Random(seed);
            LocalSyncBackend store = newStore();

            restore(new InterceptedBackend(store, (operation, topic, request) -> switch (random.nextInt(5)) {
                case 0 -> CompletableFuture.failedFuture(new BackendUnavailableException("down"));
                case 1 ->
                    request.get()
                            .thenCompose(reply -> CompletableFuture.failedFuture(new OutcomeUnknownException("lost")));
                default -> request.get();
            }));

            assertThat(new DirectStore(store).contents()).as("seed %d", seed).isEqualTo(from.contents());
        }
    }

    @Test
    void partThatTheStoreLosesIsLoadedAgain() throws IOException {
        fillSource();
        backUp(source);
        for (int lost = 0; lost < 10; lost++) {
            LocalSyncBackend store = newStore();
            AtomicInteger untilLoss = new AtomicInteger(lost);

            restore(new InterceptedBackend(
                    store,
                    (operation, topic, request) -> operation.equals("load") && untilLoss.getAndDecrement() == 0
                            ? CompletableFuture.completedFuture(true)
                            : request.get()));

            assertThat(untilLoss).hasValueLessThan(0);
            assertThat(new DirectStore(store).contents()).as("part %d", lost).isEqualTo(from.contents());
        }
    }

    @Test
    void pausedImporterCannotOverwriteLaterCommits() throws IOException {
        fillSource();
        backUp(source);

        RestoreOutcome outcome = restore(InterceptedBackend.before(target, "load", "map", count -> {
            if (count == 1) {
                assertThat(assertDoesNotThrow(() -> restore(target))).isEqualTo(RestoreOutcome.IMPORTED);
                to.write("map", put(key(1_500), "7"));
            }
        }));

        assertThat(outcome).isEqualTo(RestoreOutcome.AWAITED);
        assertThat(to.entries("map").get(1_500).payload().integer()).isEqualTo(7);
    }

    @Test
    void nodeThatLosesTheRaceForTheEmptyStoreWaits() throws IOException {
        fillSource();
        backUp(source);

        RestoreOutcome outcome = restore(InterceptedBackend.before(
                target, "listTopics", "", count -> assertDoesNotThrow(() -> restore(target))));

        assertThat(outcome).isEqualTo(RestoreOutcome.AWAITED);
    }

    @Test
    @DisplayName("K10: the restore is unfinished until the old leases have ended")
    void storeIsUnfinishedUntilTheOldLeasesHaveEnded() throws IOException {
        from.write("lock:report", leased("holder", Duration.ofMinutes(2)));
        backUp(source);
        List<RestoreState> states = new ArrayList<>();
        for (long seconds : List.of(119, 2)) {
            time.schedule(() -> states.add(backups(target).restoreState()), Duration.ofSeconds(seconds));
        }

        assertThat(restore(target)).isEqualTo(RestoreOutcome.IMPORTED);
        assertThat(states).containsExactly(RestoreState.UNFINISHED, RestoreState.UNFINISHED);
        assertThat(time.nanos()).isEqualTo(Duration.ofMinutes(2).toNanos());

        backups(newStore()).restore(file, RestoreOptions.defaults().withLeaseWait(Duration.ZERO));
        assertThat(time.nanos()).isEqualTo(Duration.ofMinutes(2).toNanos());
    }

    @Test
    @DisplayName("K5: the epoch exceeds those of omitted topics and fence tokens")
    void epochExceedsOmittedTopicsAndFenceTokens() throws IOException {
        long ahead = time.epochMillis() + 1_000_000;
        from.write("state", put("", "1"));
        source.admin().orElseThrow().raiseEpoch(ahead);
        from.write("lock:report", put("holder", "1"), Mutation.delete("holder"));
        backUp(source);
        assertThat(epochsAfterRestore(RestoreOptions.defaults())).containsOnly(ahead + 1);

        from.fence("state", "writer", new Version(ahead + 50, 1, 0));
        from.fence("state", "closed", new Version(Long.MAX_VALUE, 0, 0));
        backUp(source);
        assertThat(epochsAfterRestore(RestoreOptions.defaults())).containsOnly(ahead + 51);
        assertThat(epochsAfterRestore(RestoreOptions.defaults().withMinimumEpoch(ahead + 99)))
                .containsOnly(ahead + 99);

        time.advance(Duration.ofHours(1));
        assertThat(epochsAfterRestore(RestoreOptions.defaults()))
                .as("the clock of the old cluster may still be ahead")
                .containsOnly(time.epochMillis() + 1_000_050);
    }

    private List<Long> epochsAfterRestore(RestoreOptions options) throws IOException {
        LocalSyncBackend store = newStore();
        backups(store).restore(file, options);
        return Stream.of("state", "lock:report")
                .map(topic -> new DirectStore(store).write(topic, put("", "2")).epoch())
                .toList();
    }

    @Test
    void completeRestoreIsNotRepeatedAndNotBackedUp() throws IOException {
        fillSource();
        backUp(source);
        restore(target);
        Version later = to.write("state", put("", "2"));

        assertThat(restore(target)).isEqualTo(RestoreOutcome.ALREADY_COMPLETE);
        Files.delete(file);
        assertThat(restore(target)).isEqualTo(RestoreOutcome.ALREADY_COMPLETE);
        assertThat(to.head("state")).isEqualTo(later);

        assertThat(backUp(target).topics()).isEqualTo(4);
        assertThatThrownBy(() -> restore(target))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("was restored from backup");
        assertThat(restore(newStore())).isEqualTo(RestoreOutcome.IMPORTED);
    }

    @Test
    void unfinishedRestoreOfAnotherBackupIsRefused() throws IOException {
        fillSource();
        UUID first = backUp(source).id();
        restoreUntil(target, 8, true);
        backUp(source);

        assertThatThrownBy(() -> restore(target))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("unfinished restore of backup " + first);
    }

    @Test
    @DisplayName("K9: a store with other data is refused")
    void storeWithOtherDataIsRefusedUntouched() throws IOException {
        fillSource();
        backUp(source);
        Map<String, Consumer<DirectStore>> occupants = Map.of(
                "other", store -> store.write("other", put("", "1")),
                "fenced", store -> store.fence("fenced", "a", new Version(1, 1, 0)),
                "map", store -> store.write("map", leased("a", Duration.ofMinutes(1))));
        occupants.forEach((topic, occupy) -> {
            LocalSyncBackend store = newStore();
            occupy.accept(new DirectStore(store));

            assertThatThrownBy(() -> restore(store))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("'" + topic + "'");
            assertThat(new DirectStore(store).topics()).containsExactly(topic);
        });
    }

    @Test
    void tracesOfAStartedNodeAreIgnored() throws IOException {
        fillSource();
        backUp(source);
        to.write("registry:shop", leased("node", Duration.ofMinutes(1)));
        to.write("lock:startup", put("a", "1"), Mutation.delete("a"));
        to.write("sync-cache-invalidations", put("", "1"));

        assertThat(restore(target)).isEqualTo(RestoreOutcome.IMPORTED);
    }

    @Test
    @DisplayName("K9: the topic of another writer fails the restore")
    void topicOfAnotherWriterFailsTheRestore() throws IOException {
        fillSource();
        backUp(source);
        for (String topic : List.of("state", "map", "fences")) {
            LocalSyncBackend store = newStore();
            DirectStore foreign = new DirectStore(store);
            SyncBackend racing = InterceptedBackend.before(store, "load", topic, count -> {
                if (count == 0 && topic.equals("fences")) {
                    foreign.fence(topic, "b", new Version(1, 1, 0));
                } else if (count == 0) {
                    foreign.write(topic, put("", "9"));
                }
            });

            assertThatThrownBy(() -> restore(racing))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("another writer has created or changed topic '" + topic + "'");
            assertThat(backups(store).restoreState()).isEqualTo(RestoreState.UNFINISHED);
        }
    }

    @Test
    void partsObeyASmallerPayloadLimit() throws IOException {
        from.fill("map", PLAIN, 50, "x".repeat(1_000));
        backUp(source);
        LocalSyncBackend exact = LocalSyncBackend.builder()
                .time(time)
                .scheduler(time)
                .maxPayloadBytes(1_000)
                .build();

        restore(exact);

        assertThat(new DirectStore(exact).contents()).isEqualTo(from.contents());
    }

    @Test
    @DisplayName("K6: a backup that does not fit is refused")
    void backupThatDoesNotFitIsRefusedUntouched() throws IOException {
        from.fill("map", PLAIN, 50, "x".repeat(1_000));
        backUp(source);

        assertThatThrownBy(() -> restore(targetWith(999, Map.of())))
                .isInstanceOf(RejectedException.class)
                .hasMessageContainingAll("'map'", "1000 bytes", "at most 999");
        assertThatThrownBy(() -> restore(targetWith(1_000, Map.of(BackendInfo.QUOTA_BYTES, "49999"))))
                .isInstanceOf(RejectedException.class)
                .hasMessageContainingAll("50000 bytes", "49999");
        assertThat(to.topics()).isEmpty();
    }

    private SyncBackend targetWith(int maxPayloadBytes, Map<String, String> details) {
        return new ForwardingSyncBackend(target) {
            @Override
            public BackendInfo info() {
                return new BackendInfo("small", true, maxPayloadBytes, null, details);
            }
        };
    }
}
