package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Tests the loads and the requests of whole maps. */
class MapHabitsTest {

    private final LocalSyncBackend store = LocalSyncBackend.create();
    private final AtomicInteger acceptedCommits = new AtomicInteger(Integer.MAX_VALUE);
    private final RemoteBackend remote = new RemoteBackend(store);
    private final SyncService node = SyncService.builder(new ForwardingSyncBackend(remote) {
                @Override
                public CompletionStage<CommitResult> commit(Commit commit) {
                    return acceptedCommits.getAndDecrement() > 0
                            ? super.commit(commit)
                            : CompletableFuture.failedFuture(new RejectedException("full"));
                }
            })
            .build();
    private final ConcurrentMap<String, Cart> carts =
            node.map(Topic.of("carts", Cart.class)).asMapOfCopies();
    private final SyncMap<Integer> numbers =
            node.map(Topic.of("numbers", Integer.class).withInitial(() -> 0));

    static final class Cart {
        public List<String> items = new ArrayList<>();

        Cart add(String item) {
            items.add(item);
            return this;
        }
    }

    @AfterEach
    void close() {
        node.close();
        remote.close();
        store.close();
    }

    @Test
    void viewsOfOneNodeShareTheirLoads() {
        ConcurrentMap<String, Integer> second = node.map(numbers.topic()).asMapOfCopies();

        assertThatIllegalStateException()
                .isThrownBy(() ->
                        numbers.asMap().computeIfAbsent("key", key -> second.computeIfAbsent(key, same -> 1)));
    }

    @Test
    void changedCopiesAreStoredByAWrite() {
        Cart cart = carts.computeIfAbsent("ada", key -> new Cart().add("tea"));
        carts.put("ada", cart.add("milk"));
        carts.put("ada", carts.getOrDefault("ada", cart).add("salt"));
        carts.compute("ada", (key, stored) -> stored.add("rice"));
        carts.entrySet().forEach(entry -> entry.setValue(entry.getValue().add("gift")));

        assertThat(carts.getOrDefault("ada", cart).items).hasSize(5);
    }

    @Test
    @DisplayName("S46: a failure after the first piece is unknown, says how far the call came, and can be repeated")
    void failureBetweenPieces() {
        Map<String, Integer> table = table(600);
        acceptedCommits.set(0);
        assertThatThrownBy(() -> numbers.putAll(table)).isInstanceOf(RejectedException.class);

        acceptedCommits.set(2);
        assertThatThrownBy(() -> numbers.replaceContents(table))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContainingAll("512 changes", "full");

        acceptedCommits.set(1);
        numbers.replaceContents(table);
        assertThat(numbers.asMap()).isEqualTo(table);
    }

    @Test
    void oversizedValueIsRefusedWithItsKey() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> carts.putAll(Map.of("ada", new Cart().add("x".repeat(1 << 20)))))
                .withMessageContainingAll("'ada'", "sync.max-payload-size");
    }

    @Test
    void iterationReadsOnePageAtATimeAndAReplacementMakesOnePass() {
        numbers.putAll(table(2_500));

        assertThat(numbers.asMap().values().stream().findFirst()).isPresent();
        assertThat(remote.entriesRead()).isEqualTo(1_000);

        numbers.replaceContents(table(1_500));
        assertThat(remote.entriesRead()).isEqualTo(1_000 + 2_500);
    }

    private static Map<String, Integer> table(int rows) {
        return IntStream.range(0, rows).boxed().collect(Collectors.toMap(row -> "key" + row, row -> row));
    }
}
