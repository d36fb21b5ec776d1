package io.distsync.backup;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.StaleActionException;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.redis.RedisSyncBackend;
import io.distsync.error.RejectedException;
import io.distsync.internal.deployment.Rewinds;
import io.distsync.internal.recipe.inventory.LossWatch;
import io.distsync.internal.recipe.node.LossInventory;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.VirtualTime;
import io.distsync.version.Version;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("K16: a detected loss refuses backups until an operator acknowledges it")
class DetectedLossTest extends BackupTestBase {

    private static final Topic<String> NOTE = Topic.of("note", String.class).withInitial(() -> "");
    private static final String RECORDS = "sync.restore";

    private final SyncService service = SyncService.using(source);
    private final LossWatch watch = newWatch();
    private final ResourceKind losses = new LossInventory(() -> Optional.of(watch));

    private LossWatch newWatch() {
        return new LossWatch(service, "node a", time, new VirtualTime());
    }

    @AfterEach
    void close() {
        watch.close();
        service.close();
    }

    private void write() {
        service.send(NOTE, "text");
        assertThat(watch.check()).isEmpty();
        time.advance(Duration.ofSeconds(1));
    }

    private Action acknowledgement() {
        Resource loss = losses.list(ResourceQuery.defaults()).resources().get(0);
        return Action.of("losses", loss, loss.actions().get(0));
    }

    private Map<String, Version> witnesses() {
        return source.admin()
                .orElseThrow()
                .listFences(RECORDS, null, 10)
                .toCompletableFuture()
                .join()
                .tokens();
    }

    @Test
    void theVeryNextBackupIsRefused() throws IOException {
        watch.start();
        write();
        source.clear(topic -> true);

        assertThatThrownBy(() -> backUp(source))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("emptied");
        assertThat(file).doesNotExist();

        losses.perform(acknowledgement());
        assertThat(watch.current()).isEmpty();
        backUp(source);
    }

    @Test
    void aNodeThatStopsRightAfterTheLossLeavesItsRecord() {
        write();
        source.clear(topic -> true);
        watch.close();

        assertThat(newWatch().check()).isPresent();
        assertThatThrownBy(() -> backUp(source)).hasMessageContaining("has lost data");
    }

    @Test
    void aNewNodeDoesNotHideTheLoss() {
        write();
        source.clear(topic -> true);
        assertThat(newWatch().check()).isEmpty();

        assertThat(watch.check()).isPresent();
    }

    @Test
    void aReturnToAnEarlierStateIsALoss() {
        write();
        Map<String, Version> earlier = witnesses();
        write();
        source.clear(RECORDS::equals);
        earlier.forEach((name, token) -> from.fence(RECORDS, name, token));

        assertThat(watch.check().orElseThrow().evidence()).contains("earlier state");
    }

    @Test
    @ServerTest
    void aViewRevealsTheLossOfOneTopic() {
        try (RedisServer redis = RedisServer.start(RedisServer.Durability.NONE);
                SyncBackend backend = RedisSyncBackend.builder(RedisURI.create(redis.uri()))
                        .prefix("shop:")
                        .build();
                SyncService node = SyncService.builder(backend)
                        .timeout(Duration.ofMinutes(1))
                        .build();
                LossWatch own = new LossWatch(node, "a", time, new VirtualTime())) {
            node.send(NOTE, "text");
            DistributedSync<String> view = node.sync(NOTE);
            eventually().until(() -> view.status().isCurrent());
            assertThat(own.check()).isEmpty();

            redis.call("UNLINK", "shop:kv:{note}", "shop:stream:{note}", "shop:req:{note}", "shop:old:{note}");
            redis.call("CLIENT", "KILL", "TYPE", "pubsub");

            eventually()
                    .ignoreExceptions()
                    .until(() -> own.check().orElseThrow().evidence().startsWith("topic 'note' went back"));
        }
    }

    @Test
    void removalsAndTrimmedLogsAreNoLoss() {
        write();
        service.removeTopic(NOTE);
        time.advance(Duration.ofHours(1));
        Rewinds.onReset(source, "busy", new Version(1, 5, 1), new Version(2, 5_000, 2));

        assertThat(watch.check()).isEmpty();
    }

    @Test
    void anAcknowledgementCoversSlowerNodesButNoLaterLoss() {
        LossWatch slower = newWatch();
        write();
        slower.check();
        time.advance(Duration.ofSeconds(1));
        source.clear(topic -> true);
        Action first = acknowledgement();
        losses.perform(first);
        assertThat(slower.check()).isEmpty();

        time.advance(Duration.ofSeconds(1));
        source.clear(topic -> true);

        assertThat(slower.check()).isPresent();
        assertThatThrownBy(() -> losses.perform(first)).isInstanceOf(StaleActionException.class);
    }

    @Test
    void anIdleNodeWritesNothing() {
        watch.check();
        assertThat(witnesses()).isEmpty();
        write();
        Map<String, Version> before = witnesses();

        watch.check();

        assertThat(witnesses()).hasSize(1).isEqualTo(before);
    }

    @Test
    void aBackupOrARestoreMakesEvenAnIdleNodeAWitness() throws IOException {
        from.write("state", DirectStore.put("", "1"));
        watch.start();
        backUp(source);
        restore(target);
        try (SyncService idle = SyncService.using(target);
                LossWatch restored = new LossWatch(idle, "b", time, new VirtualTime())) {
            restored.check();
            source.clear(topic -> true);
            target.clear(topic -> true);

            assertThat(watch.check()).isPresent();
            assertThat(restored.check()).isPresent();
        }
    }
}
