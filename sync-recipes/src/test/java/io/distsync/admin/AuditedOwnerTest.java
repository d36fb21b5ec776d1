package io.distsync.admin;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.SyncSemaphores;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@DisplayName("O2: the audit trail names the owner that an action affects")
class AuditedOwnerTest {

    private static final String OWNER = "shop@web-2";

    private final SyncService service = SyncService.local();

    @AfterEach
    void close() {
        service.close();
    }

    @Test
    void holderOfALock() {
        try (SyncLocks locks = SyncLocks.builder(service).owner(OWNER).build()) {
            assertThat(locks.tryLock("x", BOUND)).isPresent();

            assertAudited(locks.inventory(), "release", OWNER);
        }
    }

    @Test
    void holderOfAPermit() {
        try (SyncSemaphores semaphores =
                SyncSemaphores.builder(service).owner(OWNER).build()) {
            assertThat(semaphores.semaphore("x", 2).tryAcquire(1, BOUND)).isPresent();

            assertAudited(semaphores.inventory(), "release", OWNER);
        }
    }

    @Test
    void leader() {
        try (SyncElections elections =
                SyncElections.builder(service).owner(OWNER).build()) {
            var unused = elections.join("x", new LeadershipListener() {
                @Override
                public void elected(LeaderTerm term) {}

                @Override
                public void revoked(LeaderTerm term, RevocationReason reason) {}
            });

            assertAudited(elections.inventory(), "step-down", OWNER);
        }
    }

    @Test
    void instance() {
        try (SyncRegistry registry = SyncRegistry.using(service)) {
            var unused = registry.register(ServiceInstance.of("x", "127.0.0.1", 8080));

            assertAudited(registry.inventory(), "out-of-service", "127.0.0.1:8080");
            assertAudited(registry.inventory(), "in-service", "127.0.0.1:8080");
        }
    }

    @Test
    void staleOrMalformedActionIsRecordedWithoutAnOwner() {
        try (SyncLocks locks = SyncLocks.builder(service).owner(OWNER).build();
                LockGrant holder = locks.tryLock("x", BOUND).orElseThrow()) {
            SyncAdmin admin = SyncAdmin.create(service, List.of(locks.inventory()));
            String key =
                    new KindUnderTest(locks.inventory()).offered("x", "release").target();

            for (String token : List.of(holder.token() + "0", "malformed")) {
                Action action = new Action("locks", "x", "release", key, token, Map.of());
                assertThatThrownBy(() -> admin.perform(action, "ada", ""))
                        .isInstanceOfAny(StaleActionException.class, IllegalArgumentException.class);
            }

            assertThat(admin.list("audit", ResourceQuery.defaults()).resources())
                    .hasSize(2)
                    .allSatisfy(record -> assertThat(record.details()).doesNotContainKey("owner"));
        }
    }

    private void assertAudited(ResourceKind kind, String verb, String owner) {
        SyncAdmin admin = SyncAdmin.create(service, List.of(kind));
        eventually()
                .until(() -> kind.find("x", ResourceQuery.defaults()).stream()
                        .anyMatch(resource -> KindUnderTest.verbs(resource).contains(verb)));

        admin.perform(new KindUnderTest(kind).offered("x", verb), "ada", "");

        assertThat(admin.list("audit", ResourceQuery.defaults().withFilter(owner))
                        .resources())
                .first()
                .satisfies(record -> assertThat(record.details())
                        .containsEntry("action", verb)
                        .containsEntry("owner", owner));
    }
}
