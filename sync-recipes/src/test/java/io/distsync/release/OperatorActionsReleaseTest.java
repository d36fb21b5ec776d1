package io.distsync.release;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourceQuery;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.Processes;
import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Servers;
import io.distsync.backend.faults.Servers.Mode;
import io.distsync.election.SyncElections;
import io.distsync.lease.FencingToken;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.InstanceFilters;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.Permit;
import io.distsync.semaphore.SyncSemaphore;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Verifies the inventory and the actions on the holders of another process, which runs the previous release or this build. */
@FullBuildTest
class OperatorActionsReleaseTest {

    private static final Duration LEASE = Duration.ofSeconds(9);

    private final Servers servers = Servers.start(Mode.REDIS, Durability.NONE);
    private final Processes processes = new Processes();
    private final SyncBackend backend = Backends.open(servers.arguments());
    private final SyncService service = SyncService.using(backend);
    private final SyncLocks locks = SyncLocks.using(service);
    private final SyncSemaphores semaphores = SyncSemaphores.using(service);
    private final SyncElections elections = SyncElections.using(service);
    private final SyncRegistry registry = SyncRegistry.using(service);

    @AfterEach
    void stop() {
        processes.close();
        registry.close();
        elections.close();
        semaphores.close();
        locks.close();
        service.close();
        backend.close();
        servers.close();
    }

    static List<Release> releases() {
        return List.of(Release.previous(), Release.current());
    }

    @ParameterizedTest(name = "release {0}")
    @MethodSource("releases")
    @DisplayName("O14: the actions work on the holders, leaders and instances of another process")
    void actions(Release release) {
        Node node = NodeProcess.launch(processes, release, servers.arguments());

        releasePausedHolder(node);
        releasePermitsAfterResize(node);
        stepDown(node);
        takeOutOfService(node);

        assertThat(node.unreadable()).isEmpty();
    }

    private void releasePausedHolder(Node node) {
        node.lock("x", LEASE);
        FencingToken old = eventually().until(() -> node.lockToken("x"), Objects::nonNull);
        Map<?, ?> holder =
                (Map<?, ?>) ((List<?>) find(locks.inventory()).details().get("holders")).get(0);
        assertThat(holder.get("token")).isEqualTo(old.toString());
        assertThat(holder.get("since")).isNotNull();
        long pid = node.pid();
        processes.pause(pid);

        perform(locks.inventory());

        try (LockGrant next = locks.tryLock("x", Duration.ZERO).orElseThrow()) {
            processes.resume(pid);
            eventually().until(() -> node.lockToken("x") == null);
            node.unlock("x");
            assertThat(next.token()).isGreaterThan(old);
            assertThat(find(locks.inventory()).actions().get(0).expected())
                    .isEqualTo(next.token().toString());
        }
    }

    /** The resize makes the holder of this build record its grant, which must not count as a permit on the other node. */
    private void releasePermitsAfterResize(Node node) {
        SyncSemaphore semaphore = semaphores.semaphore("x", 3);
        node.acquire("x", 1, LEASE);
        eventually().until(() -> node.hasPermits("x"));
        try (Permit own = semaphore.tryAcquire(2, BOUND).orElseThrow()) {
            semaphore.resize(1);
            eventually()
                    .until(() -> find(semaphores.inventory())
                            .details()
                            .get("holderCount")
                            .equals(2));
            semaphore.resize(3);

            perform(semaphores.inventory());

            eventually().until(() -> !node.hasPermits("x"));
            node.acquire("x", 1, LEASE);
            eventually().until(() -> node.hasPermits("x"));
            assertThat(own.isValid()).isTrue();
        }
    }

    private void stepDown(Node node) {
        node.join("x", 0, LEASE);
        FencingToken old = eventually().until(() -> node.term("x"), Objects::nonNull);

        perform(elections.inventory());

        eventually().until(() -> node.term("x"), term -> term != null && term.compareTo(old) > 0);
    }

    private void takeOutOfService(Node node) {
        node.register(ServiceInstance.of("x", "host", 80).withId("a"), LEASE);
        eventually().until(() -> node.instances("x").size() == 1);

        perform(registry.inventory());

        eventually().until(() -> node.instances("x").stream().noneMatch(InstanceFilters.available()));

        // The instance loses its entry, and registers again with the status UP.
        long pid = node.pid();
        processes.pause(pid);
        eventually().until(() -> registry.fetch("x").all().isEmpty());
        processes.resume(pid);
        eventually().until(() -> registry.fetch("x").all().size() == 1);
        assertThat(registry.fetch("x").available()).isEmpty();

        perform(registry.inventory());

        assertThat(registry.fetch("x").available()).hasSize(1);
        eventually().until(() -> node.instances("x").equals(registry.fetch("x").all()));
    }

    private static Resource find(ResourceKind kind) {
        return kind.find("x", ResourceQuery.defaults()).orElseThrow();
    }

    private static void perform(ResourceKind kind) {
        Resource resource = find(kind);
        kind.perform(Action.of(kind.name(), resource, resource.actions().get(0)));
    }
}
