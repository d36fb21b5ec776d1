package io.distsync.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.config.ConfigChange;
import io.distsync.config.ConfigDocument;
import io.distsync.config.SyncConfig;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.internal.log.LogEvent;
import io.distsync.lease.FencingToken;
import io.distsync.shard.Shard;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Interferes with a node in local mode, and verifies that the checks of its recipes report it. */
class RecipeChecksTest {

    @SuppressWarnings("NullAway") // a node in local mode needs no servers
    private final RunContext context = new RunContext(Plan.of(Plan.Mode.REDIS, Duration.ofMinutes(1), 1), null);

    private final Node node = new Node(context, "a", true, LocalSyncBackend.create(), null, 1);

    @AfterEach
    void closeNode() {
        node.close();
    }

    @Test
    void detectsCachedValueThatTheTableDoesNotHave() {
        Recipe cache = node.recipes().stream()
                .filter(CacheRecipe.class::isInstance)
                .findFirst()
                .orElseThrow();
        context.table().set(7, 5);
        cache.checkWhileIdle();
        assertThat(violations()).isEmpty();

        context.table().set(7, 4);
        cache.checkWhileIdle();

        assertThat(violations()).singleElement().asString().contains("version 5 of row 7");
    }

    @Test
    void detectsPartialChangeOfTheConfiguration() throws InterruptedException {
        try (SyncConfig config = SyncConfig.builder(node.service(), "soak").build()) {
            ConfigChange half =
                    ConfigChange.of(ConfigDocument.DEFAULT_PROFILE, 0).set("soak.a", "v1");
            assertThat(config.write(half).isApplied()).isTrue();
        }

        assertThat(context.violations().await(RunContext.TIMEOUT.toMillis())).isTrue();
        assertThat(violations()).singleElement().asString().startsWith("a received");
    }

    @Test
    void detectsUpdateOfTheBasketThatNoWorkerMade() {
        node.basket().checkUnderLoad();
        assertThat(violations()).isEmpty();

        node.service().optimisticUpdate(Names.BASKET, basket -> basket.add("foreign"));
        node.basket().checkUnderLoad();

        assertThat(violations()).singleElement().asString().startsWith("soak:basket is 1 in the store");
    }

    @Test
    void detectsLostItemOfTheLargeMap() {
        node.largeMap().fill();
        node.largeMap().checkWhileIdle();
        assertThat(violations()).isEmpty();

        assertThat(node.service().map(LargeMapRecipe.TOPIC).remove(LargeMapRecipe.key(7)))
                .isTrue();
        node.largeMap().checkWhileIdle();

        assertThat(violations()).singleElement().asString().contains("the store has 19999 items");
    }

    @Test
    void detectsEventOfATransactionThatRolledBack() throws InterruptedException {
        try (var store = EventStore.open(node.service(), Names.EVENTS, EventRecipe.TYPES)) {
            store.append("stream-0", Expected.version(0), List.of(EventRecipe.Counted.ROLLED_BACK));
        }

        assertThat(context.violations().await(RunContext.TIMEOUT.toMillis())).isTrue();
        assertThat(violations()).first().asString().startsWith("The projection received");
    }

    @Test
    void detectsRejectedFenceOfValidShard() throws InterruptedException {
        node.shards().checkWhileIdle();
        RunContext.Step work =
                node.shards().actions(new Random(1), resource -> {}).get(0).step();
        work.run();
        assertThat(violations()).isEmpty();

        for (Shard shard : node.shards().group().owned()) {
            shard.fence().tokens().forEach(this::overtake);
        }
        work.run();

        assertThat(violations()).singleElement().asString().endsWith("was rejected");
    }

    private void overtake(String fence, FencingToken token) {
        FencingToken newer = new FencingToken(token.epoch(), token.revision() + 1_000);
        assertThat(node.service()
                        .map(Names.OFFSETS)
                        .commit(commit -> commit.fence(fence, newer.version()).add("other", 1))
                        .isCommitted())
                .isTrue();
    }

    @Test
    void detectsLoggedErrorsExceptForLostEvictions() {
        Logger log = LoggerFactory.getLogger("io.distsync.cache");
        LoggedErrors errors = LoggedErrors.to(context.violations());
        try (errors) {
            LogEvent.CACHE_INVALIDATIONS_LOST.on(log).log("expected");
            log.error("unexpected");
        }

        assertThat(violations()).containsExactly("The library logged an error: unexpected");
    }

    private List<String> violations() {
        return context.violations().reasons();
    }
}
