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
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the warnings for code that works on a {@code ConcurrentHashMap}, and the requests of whole maps. */
class MapHabitsTest {

    private static final String COPY = "sync.map.copy_changed";

    @RegisterExtension
    final LoggedEvents logged = new LoggedEvents();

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
            node.map(Topic.of("carts", Cart.class)).asMap();
    private final SyncMap<Integer> numbers =
            node.map(Topic.of("numbers", Integer.class).withInitial(() -> 0));

    static final class Cart {
        public String owner = "";
        public int total;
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
    void loadedValueThatIsChangedButNotWrittenIsReportedAtTheNextRead() {
        Cart cart = carts.computeIfAbsent("ada", key -> new Cart());
        cart.add("tea");
        CompletableFuture.runAsync(() -> IntStream.range(0, 3_000).forEach(i -> carts.put("user" + i, new Cart())))
                .thenRunAsync(() -> carts.get("ada"))
                .join();
        assertThat(logged.of(COPY)).isEmpty();

        assertThat(carts.computeIfAbsent("ada", key -> new Cart()).items).isEmpty();

        assertThat(logged.of(COPY)).singleElement().asString().contains("compute(key", "If you");
    }

    @Test
    void loadedValueThatIsChangedAndWrittenIsNotReported() {
        carts.put("ada", carts.computeIfAbsent("ada", key -> new Cart()).add("tea"));

        assertThat(carts.getOrDefault("ada", new Cart()).items).containsExactly("tea");
        assertThat(logged.of(COPY)).isEmpty();
    }

    @Test
    void sortingACopyAndSavingItUnderAnotherKeyAreNotReported() {
        carts.put("ada", new Cart().add("tea").add("milk"));
        carts.getOrDefault("ada", new Cart()).items.sort(null);
        carts.put("bob", carts.getOrDefault("ada", new Cart()).add("salt"));

        assertThat(carts.getOrDefault("bob", new Cart()).items).hasSize(3);
        assertThat(carts.getOrDefault("ada", new Cart()).items).containsExactly("tea", "milk");
        assertThat(logged.of(COPY)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"get", "put", "iteration", "replace"})
    void changeOfACopyIsReportedAtTheNextRead(String source) {
        Cart given = new Cart().add("tea");
        carts.put("ada", given);

        Cart copy = switch (source) {
            case "put" -> given;
            case "iteration" -> carts.values().iterator().next();
            default -> carts.getOrDefault("ada", given);
        };
        copy.add("milk");
        if (source.equals("replace")) {
            assertThat(carts.replace("ada", copy, copy)).isFalse();
        }

        assertThat(carts.getOrDefault("ada", given).items).containsExactly("tea");
        assertThat(logged.of(COPY)).singleElement().asString().contains("'carts'", "compute(key");
    }

    @Test
    void changeIsNoticedThroughAnotherViewOfALargerMapAndByARemoval() {
        IntStream.range(0, 200).forEach(i -> carts.put("user" + i, new Cart()));
        carts.forEach((key, cart) -> cart.total++);

        node.map(Topic.of("carts", Cart.class)).asMap().remove("user0");

        assertThat(logged.of(COPY)).hasSize(1);
    }

    @Test
    void lockOnAValueIsReported() {
        Cart cart = new Cart();
        synchronized (cart) {
            carts.put("ada", cart.add("tea"));
        }

        assertThat(logged.of(COPY)).singleElement().asString().contains("synchronized");
    }

    @Test
    void viewsOfOneNodeShareTheirLoads() {
        ConcurrentMap<String, Integer> second = node.map(numbers.topic()).asMap();

        assertThatIllegalStateException()
                .isThrownBy(() ->
                        numbers.asMap().computeIfAbsent("key", key -> second.computeIfAbsent(key, same -> 1)));
    }

    @Test
    void correctProgramsCauseNoWarning() {
        Cart cart = carts.computeIfAbsent("ada", key -> new Cart().add("tea"));
        carts.put("ada", cart.add("milk"));
        carts.put("ada", carts.getOrDefault("ada", cart).add("salt"));
        carts.compute("ada", (key, stored) -> stored.add("rice"));
        carts.entrySet().forEach(entry -> entry.setValue(entry.getValue().add("gift")));
        node.map(Topic.of("lists", List.class)).asMap().computeIfAbsent("ada", key -> List.of());
        numbers.asMap().computeIfAbsent("zero", key -> 0);

        assertThat(carts.getOrDefault("ada", cart).items).hasSize(5);
        assertThat(logged.of(COPY)).isEmpty();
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
