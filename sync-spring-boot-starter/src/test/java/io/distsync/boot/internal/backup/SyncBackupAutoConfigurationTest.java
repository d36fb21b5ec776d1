package io.distsync.boot.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.SyncBackend;
import io.distsync.backup.BackupSummary;
import io.distsync.backup.SyncBackups;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.backup.SyncBackupAutoConfiguration;
import io.distsync.boot.internal.metrics.DocumentedMeters;
import io.distsync.boot.internal.restore.BackupOrigins;
import io.distsync.time.TimeSource;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.mock.env.MockEnvironment;

class SyncBackupAutoConfigurationTest {

    @AutoClose
    private final TestStore store = new TestStore();

    @Test
    void meterShowsTheAgeOfAnyNodesBackupAndGrowsDuringAnOutage() {
        AtomicLong millis = new AtomicLong(1_000_000);
        TimeSource time = new TimeSource() {
            @Override
            public long nanos() {
                return System.nanoTime();
            }

            @Override
            public long epochMillis() {
                return millis.get();
            }
        };
        MeterRegistry meters = new SimpleMeterRegistry();
        new ApplicationContextRunner()
                .withConfiguration(
                        AutoConfigurations.of(SyncAutoConfiguration.class, SyncBackupAutoConfiguration.class))
                .withBean(SyncBackend.class, store::backend)
                .withBean(TimeSource.class, () -> time)
                .withPropertyValues("spring.application.name=shop")
                .run(context -> {
                    assertThat(context.getBean(SyncBackups.class).origin().application())
                            .isEqualTo("shop");
                    context.getBean(BackupMeterBinder.class).bindTo(meters);
                    DocumentedMeters.assertRegistered(meters, BackupMeter.values());
                    Gauge age = meters.get("sync.backup.age").gauge();
                    assertThat(age.value()).isInfinite();

                    BackupSummary backup = SyncBackups.of(store.backend()).backUp(OutputStream.nullOutputStream());
                    millis.set(backup.started().toEpochMilli() + 60_000);
                    assertThat(age.value()).isEqualTo(60);

                    store.disconnect();
                    millis.addAndGet(60_000);
                    assertThat(age.value()).isEqualTo(120);
                    store.reconnect();
                });
    }

    @ParameterizedTest
    @CsvSource({
        "redis, spring.data.redis.url, rediss://ada:s3@cret@localhost:6380/2, redis rediss://localhost:6380/2",
        "KAFKA, spring.data.redis.database, 3, kafka database=3",
        "jdbc, spring.datasource.url, jdbc:postgresql://localhost/shop?password=s3@cret, jdbc jdbc:postgresql://localhost/shop",
        "raft, sync.raft.cluster, staging, raft cluster=staging"
    })
    void storeIsNamedWithoutSecrets(String mode, String property, String value, String expected) {
        MockEnvironment environment = new MockEnvironment()
                .withProperty("sync.mode", mode)
                .withProperty("sync.prefix", "eu")
                .withProperty(property, value);

        assertThat(BackupOrigins.of(environment).store()).isEqualTo(expected + " prefix=eu");
    }
}
