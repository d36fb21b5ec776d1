package io.distsync.boot.internal.raft;

import static io.distsync.boot.internal.raft.SyncRaftAutoConfigurationTest.analysis;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourceQuery;
import io.distsync.backend.Selection;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.health.SyncHealthAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.boot.autoconfigure.metrics.DocumentedMeter;
import io.distsync.boot.autoconfigure.raft.SyncRaftAutoConfiguration;
import io.distsync.boot.internal.metrics.DocumentedMeters;
import io.distsync.testsupport.net.Certificate;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.FullBuildTest;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.integration.support.locks.LockRegistry;

/** Tests application contexts with real Raft members. */
@FullBuildTest
class RaftModeTest {

    private static final Topic<String> GREETING =
            Topic.of("greeting", String.class).withInitial(() -> "");

    private final int port = Ports.free();
    private final String members = "sync.raft.members=a=localhost:" + port + ", b=localhost:" + Ports.free();

    @TempDir
    Path directory;

    @Test
    void singleNodeKeepsItsStateAndRefusesOtherOwners() {
        node("a").run(context -> {
            context.getBean(SyncService.class).send(GREETING, "hello");
            assertRefused(node("a"), "its own sync.raft.directory");
        });
        assertRefused(node("a", "sync.raft.cluster=other"), "Correct sync.raft.cluster");
        assertRefused(node("a", "sync.raft.name=other"), "Correct sync.raft.name");
        assertRefused(node("a", "sync.raft.quota=1KB"), "Change sync.raft.quota");
        assertRefused(node("a", "sync.raft.discard-log-from=-1"), "Change sync.raft.discard-log-from");
        node("a", "sync.raft.quota=3MB").run(context -> {
            assertThat(greeting(context)).isEqualTo("hello");
            assertThat(context.getBean("syncRaftInventory", ResourceKind.class).find("a", ResourceQuery.defaults()))
                    .hasValueSatisfying(member -> assertThat(member.details()).containsEntry("role", "leader"));
            MeterRegistry registry = new SimpleMeterRegistry();
            context.getBean("syncRaftMeters", MeterBinder.class).bindTo(registry);
            DocumentedMeters.assertRegistered(
                    registry,
                    Stream.concat(Stream.of(RaftMeter.values()), Stream.of(RaftStorageMeter.values()))
                            .toArray(DocumentedMeter[]::new));
            assertThat(registry.get("sync.raft.fsyncs").functionCounter().count())
                    .isPositive();
            assertThat(registry.get("sync.raft.fsync.time").functionCounter().count())
                    .isPositive();
            assertThat(registry.get("sync.raft.state.size").gauge().value()).isBetween(1.0, 100_000.0);
            assertThat(registry.get("sync.raft.state.quota").gauge().value()).isEqualTo(3 << 20);
        });
    }

    @Test
    void secondContextCannotTakeThePortOrListenBeyondLoopbackWithoutTls() {
        ApplicationContextRunner second = node("a", members, "sync.raft.directory=" + directory.resolve("second"));
        node("a", members).run(first -> {
            assertThat(first).hasNotFailed();
            assertRefused(second, "Stop the process that uses the port");
            assertRefused(
                    second.withPropertyValues("sync.raft.bind-address=0.0.0.0:" + port), "Set sync.raft.ssl.bundle");
        });
    }

    @Test
    void fileInPlaceOfTheDirectoryIsRefused() throws IOException {
        Files.createFile(directory.resolve("a"));
        assertRefused(node("a"), "Make sync.raft.directory writable");
    }

    @Test
    void memberIsReadyAfterCatchingUpAndStaysReadyWithoutAMajority() {
        node("a", members, "sync.health.down-after=1ms").run(a -> {
            assertThat(health(a, "syncRaft")).isEqualTo(Status.OUT_OF_SERVICE);
            node("b", members).run(b -> {
                awaitHealth(a, "syncRaft", Status.UP);
                awaitHealth(a, "sync", Status.UP);
            });
            awaitHealth(a, "sync", Status.DOWN);
            assertThat(health(a, "syncRaft")).isEqualTo(Status.UP);
        });
    }

    @Test
    void adaptersWorkAcrossMembers() {
        node("a", members)
                .run(a -> node("b", members).run(b -> {
                    LockConfiguration job =
                            new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO);
                    SimpleLock running = a.getBean(LockProvider.class).lock(job).orElseThrow();
                    assertThat(b.getBean(LockProvider.class).lock(job)).isEmpty();
                    running.unlock();
                    b.getBean(LockProvider.class).lock(job).orElseThrow().unlock();

                    LockRegistry<?> locksOfA = a.getBean(LockRegistry.class);
                    LockRegistry<?> locksOfB = b.getBean(LockRegistry.class);
                    assertThat(locksOfA.obtain("order").tryLock()).isTrue();
                    assertThat(locksOfB.obtain("order").tryLock()).isFalse();
                    locksOfA.obtain("order").unlock();
                }));
    }

    @Test
    void memberWithAnUntrustedCertificateJoinsAfterItsBundleIsReloaded() {
        try (Certificate trusted = Certificate.create();
                Certificate outdated = Certificate.create()) {
            ApplicationContextRunner first =
                    node("a", members, "sync.raft.ssl.bundle=raft").withPropertyValues(bundle("raft", trusted));
            ApplicationContextRunner second = node("b", members, "sync.raft.ssl.bundle=raft")
                    .withPropertyValues(bundle("raft", outdated))
                    .withPropertyValues(bundle("renewed", trusted));
            first.run(a -> second.run(b -> {
                assertThat(b.getBean(RaftSyncBackend.class).read("greeting", Selection.none()))
                        .failsWithin(BOUND);

                b.getBean(SslBundleRegistry.class)
                        .updateBundle("raft", b.getBean(SslBundles.class).getBundle("renewed"));

                a.getBean(SyncService.class).send(GREETING, "hello");
                assertThat(greeting(b)).isEqualTo("hello");
            }));
            assertRefused(
                    node("a", "sync.raft.ssl.bundle=raft")
                            .withPropertyValues(Arrays.copyOf(bundle("raft", trusted), 2)),
                    "a key store and a trust store");
        }
    }

    private ApplicationContextRunner node(String name, String... properties) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        SyncAutoConfiguration.class,
                        SyncRaftAutoConfiguration.class,
                        SyncHealthAutoConfiguration.class,
                        SyncLockAutoConfiguration.class,
                        SslAutoConfiguration.class))
                .withPropertyValues(
                        "sync.mode=raft",
                        "sync.timeout=90s",
                        "sync.lock.lease=10m",
                        "sync.shutdown-grace=1s",
                        "sync.raft.name=" + name,
                        "sync.raft.directory=" + directory.resolve(name))
                .withPropertyValues(properties);
    }

    private static String[] bundle(String name, Certificate certificate) {
        String prefix = "spring.ssl.bundle.pem." + name;
        return new String[] {
            prefix + ".keystore.certificate=" + certificate.certificate().toUri(),
            prefix + ".keystore.private-key=" + certificate.key().toUri(),
            prefix + ".truststore.certificate=" + certificate.certificate().toUri()
        };
    }

    private static void assertRefused(ApplicationContextRunner node, String action) {
        node.run(context -> assertThat(analysis(context.getStartupFailure())).contains(action));
    }

    private static String greeting(ApplicationContext context) {
        return context.getBean(SyncService.class)
                .fetchLatest(GREETING)
                .orElseThrow()
                .value();
    }

    private static void awaitHealth(ApplicationContext context, String indicator, Status expected) {
        eventually().until(() -> health(context, indicator), expected::equals);
    }

    private static Status health(ApplicationContext context, String indicator) {
        return Objects.requireNonNull(context.getBean(indicator + "HealthContributor", HealthIndicator.class)
                        .health())
                .getStatus();
    }
}
