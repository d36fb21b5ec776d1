package io.distsync.boot.internal.shard;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.EachShard;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.SyncLockedGrants;
import io.distsync.boot.SyncShardGroups;
import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.boot.autoconfigure.shard.SyncShardsAutoConfiguration;
import io.distsync.boot.internal.metrics.DocumentedMeters;
import io.distsync.error.StaleTokenException;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.lease.FencingToken;
import io.distsync.shard.Shard;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.ShardOptions;
import io.distsync.shard.StopReason;
import io.distsync.shard.SyncShards;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;

class SyncShardsAutoConfigurationTest {

    private static final String COUNT = "sync.shards.groups.tenants.count=4";
    private static final Topic<String> DATA = Topic.of("data", String.class);

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncShardsAutoConfiguration.class))
            .withPropertyValues("sync.mode=local");

    static class Job implements ShardListener {

        private final SyncShardGroups groups;
        private final SyncLockedGrants grants;
        private final Queue<StopReason> stops = new ConcurrentLinkedQueue<>();

        Job(SyncShardGroups groups, SyncLockedGrants grants) {
            this.groups = groups;
            this.grants = grants;
        }

        @EachShard("${group:tenants}")
        @SyncLocked("job")
        void collect(Map<Integer, FencingToken> locksByShard) {
            locksByShard.put(groups.current().index(), grants.current().token());
        }

        @Override
        public void stopped(Shard shard, StopReason reason) {
            stops.add(reason);
        }

        Queue<StopReason> stops() {
            return stops;
        }
    }

    static class Query {

        @EachShard("tenants")
        int count() {
            return 0;
        }
    }

    static class Undefined {

        @EachShard("other")
        void run() {}
    }

    @Test
    void unusedShardsReportNothing() {
        runner.withClassLoader(new FilteredClassLoader("io.micrometer")).run(context -> {
            assertThat(context.getBean(SyncShardsProperties.class).options()).isEqualTo(ShardOptions.defaults());
            assertThat(context.getBean(SyncService.class).status().topics()).isEmpty();
            assertThat(context.getBean(ShardSection.class).health()).isNull();
            assertThat(context.getBean(ShardSection.class).describe(1)).isNull();
            SyncShardGroups groups = context.getBean(SyncShardGroups.class);
            assertThatIllegalArgumentException().isThrownBy(() -> groups.group("tenants"));
            assertThatIllegalStateException().isThrownBy(groups::current);
        });
    }

    @Test
    void groupOwnsShardsWhileTheContextRuns() {
        runner.withConfiguration(AutoConfigurations.of(SyncLockAutoConfiguration.class))
                .withPropertyValues(
                        COUNT,
                        "sync.shards.lease=1h",
                        "sync.shards.groups.tenants.listener=job",
                        "sync.shards.groups.tenants.fenced-topics=data")
                .withBean("job", Job.class)
                .withBean("data", Topic.class, () -> DATA)
                .run(context -> {
                    ShardGroup group = context.getBean(SyncShardGroups.class).group("tenants");
                    Job job = context.getBean(Job.class);
                    Map<Integer, FencingToken> locks = new HashMap<>();
                    eventually().until(() -> group.owned().size() == 4);
                    Shard earlier = group.owned().get(0);

                    context.stop();
                    job.collect(locks);
                    assertThat(locks).isEmpty();
                    assertThat(job.stops()).hasSize(4).containsOnly(StopReason.CLOSED);

                    context.start();
                    eventually().until(() -> group.owned().size() == 4);
                    job.collect(locks);
                    assertThat(locks).containsOnlyKeys(0, 1, 2, 3);
                    assertThat(locks.values()).doesNotHaveDuplicates();
                    assertThat(context.getBean(SyncService.class)
                                    .map(DATA)
                                    .commit(earlier::fence)
                                    .isCommitted())
                            .isFalse();
                });
    }

    @Test
    void newOwnerFencesAnEventStoreBean() {
        runner.withPropertyValues(COUNT, "sync.shards.groups.tenants.fenced-topics=ledger")
                .withUserConfiguration(Ledger.class)
                .run(context -> {
                    ShardGroup group = context.getBean(SyncShardGroups.class).group("tenants");
                    eventually().until(() -> group.owned().size() == 4);
                    Shard earlier = group.owned().get(0);

                    context.stop();
                    context.start();
                    eventually().until(() -> group.owned().size() == 4);

                    assertThatThrownBy(() -> context.getBean(EventStore.class).raiseFence(earlier.fence()))
                            .isInstanceOf(StaleTokenException.class);
                });
    }

    static class Ledger {

        record Booked(long cents) {}

        @Bean
        EventStore<Booked> ledger(SyncService sync) {
            return EventStore.open(sync, "ledger", EventTypes.of(Booked.class).with("booked", Booked.class));
        }
    }

    @Test
    void healthAndMetersShowShardsWithoutAnOwner() {
        runner.withPropertyValues(COUNT, "sync.shards.lease=1h", "sync.shards.groups.tenants.max-shards=3")
                .run(context -> {
                    MeterRegistry meters = new SimpleMeterRegistry();
                    context.getBean(ShardMeterBinder.class).bindTo(meters);
                    DocumentedMeters.assertRegistered(meters, ShardMeter.values());
                    Callable<StatusSection.Level> health = () -> Objects.requireNonNull(
                                    context.getBean(ShardSection.class).health())
                            .level();
                    eventually()
                            .until(() -> meters.get("sync.shards.owned").gauge().value() == 3);
                    eventually()
                            .until(() ->
                                    meters.get("sync.shards.unowned").gauge().value() == 1);
                    assertThat(health.call()).isEqualTo(StatusSection.Level.DEGRADED);

                    context.getBean(SyncShardGroups.class).group("tenants").setWeight(0);
                    ShardGroup other = context.getBean(SyncShards.class).join("tenants", 4);

                    eventually().until(() -> other.owned().size() == 4 && health.call() == StatusSection.Level.UP);
                    assertThat(meters.get("sync.shards.stops")
                                    .tag("reason", "reassigned")
                                    .functionCounter()
                                    .count())
                            .isEqualTo(3);
                });
    }

    @ParameterizedTest
    @CsvSource({"groups.tenants.count, 0", "groups.tenants.listener, missing", "stop-timeout, 1ms"})
    void invalidPropertyFailsStartup(String property, String value) {
        runner.withPropertyValues(COUNT)
                .withPropertyValues("sync.shards." + property + "=" + value)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(InvalidSyncPropertyException.class)
                        .hasMessageStartingWith("sync.shards." + property));
    }

    @ParameterizedTest
    @ValueSource(classes = {Query.class, Undefined.class})
    void invalidMethodFailsStartup(Class<?> bean) {
        runner.withPropertyValues(COUNT)
                .withBean(bean)
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .isInstanceOf(SyncConfigurationException.class)
                        .hasMessageStartingWith("The @EachShard method"));
    }
}
