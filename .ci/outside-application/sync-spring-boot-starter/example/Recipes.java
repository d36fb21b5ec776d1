package example;

import io.distsync.SyncService;
import io.distsync.backup.SyncBackups;
import io.distsync.cache.SyncCaches;
import io.distsync.config.ConfigChange;
import io.distsync.config.SyncConfig;
import io.distsync.counter.SyncCounters;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.job.JobSchedule;
import io.distsync.job.SyncJobs;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardListener;
import io.distsync.shard.SyncShards;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.beans.factory.BeanFactory;

/** Uses each recipe once, so that a missing class or library shows. */
class Recipes {

    private static final Duration WAIT = Duration.ofMinutes(1);

    record Opened(String account) {}

    static void useEach(BeanFactory beans) throws Exception {
        SyncService sync = beans.getBean(SyncService.class);
        beans.getBean(SyncLocks.class).withLock("order", WAIT, grant -> grant.token());
        beans.getBean(SyncSemaphores.class).semaphore("exports", 2).withPermit(WAIT, permit -> "exported");
        beans.getBean(SyncCounters.class).counter("orders").increment();
        beans.getBean(SyncCaches.class).cache("products", String.class).get(1L, id -> "tea");
        beans.getBean(SyncRegistry.class).register(ServiceInstance.of("orders", "127.0.0.1", 8080));
        try (SyncConfig config = SyncConfig.builder(sync, "shop").build();
                EventStore<Opened> events =
                        EventStore.open(sync, "accounts", EventTypes.of(Opened.class).with("opened", Opened.class))) {
            config.write(ConfigChange.of(config.read("default")).set("pool.size", "5"));
            events.append("account-7", Expected.absent(), List.of(new Opened("7")));
        }

        CompletableFuture<Object> led = new CompletableFuture<>();
        CompletableFuture<Object> owned = new CompletableFuture<>();
        CompletableFuture<Object> ran = new CompletableFuture<>();
        beans.getBean(SyncElections.class).join("importer", new LeadershipListener() {
            @Override
            public void elected(LeaderTerm term) {
                led.complete(term);
            }

            @Override
            public void revoked(LeaderTerm term, RevocationReason reason) {}
        });
        beans.getBean(SyncShards.class).join("tenants", 2, new ShardListener() {
            @Override
            public void started(Shard shard) {
                owned.complete(shard);
            }
        });
        beans.getBean(SyncJobs.class).schedule("billing", JobSchedule.fixedRate(Duration.ofSeconds(1)), ran::complete);
        CompletableFuture.allOf(led, owned, ran).get(WAIT.toSeconds(), TimeUnit.SECONDS);
        beans.getBean(SyncBackups.class).backUp(OutputStream.nullOutputStream());
    }
}
