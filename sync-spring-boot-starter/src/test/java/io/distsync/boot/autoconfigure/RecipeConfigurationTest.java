package io.distsync.boot.autoconfigure;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.boot.internal.ProcessName;
import io.distsync.counter.SyncCounters;
import io.distsync.election.ElectionView;
import io.distsync.election.Leader;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.Permit;
import io.distsync.semaphore.SyncSemaphore;
import io.distsync.semaphore.SyncSemaphores;
import java.io.BufferedReader;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.mock.env.MockEnvironment;

class RecipeConfigurationTest {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncListenerAutoConfiguration.class));

    @Test
    void locksUseConfiguredLease() {
        runner.withPropertyValues("sync.lock.lease=10m").run(context -> {
            try (LockGrant grant = context.getBean(SyncLocks.class)
                    .tryLock("x", Duration.ofSeconds(5))
                    .orElseThrow()) {
                assertThat(grant.remaining()).isBetween(Duration.ofMinutes(9), Duration.ofMinutes(10));
            }
        });
    }

    @Test
    void lockInUseOutlivesTheContext() {
        AtomicReference<LockGrant> held = new AtomicReference<>();
        try (SyncService store = SyncService.local();
                SyncLocks others = SyncLocks.using(store)) {
            runner.withBean("outer", SyncService.class, () -> store, definition -> definition.setDestroyMethodName(""))
                    .run(context -> held.set(context.getBean(SyncLocks.class)
                            .tryLock("x", Duration.ofSeconds(5))
                            .orElseThrow()));

            assertThat(held.get()).returns(true, LockGrant::isValid);
            assertThat(others.tryLock("x", Duration.ZERO)).isEmpty();
            Objects.requireNonNull(held.get()).close();
            others.tryLock("x", Duration.ofSeconds(5)).orElseThrow().close();
        }
    }

    @Test
    void everyRecipeIsConfigured() {
        runner.withPropertyValues("spring.application.name=orders").run(context -> {
            SyncSemaphore exports = context.getBean(SyncSemaphores.class).semaphore("exports", 2);
            try (Permit permit = exports.tryAcquire(Duration.ofSeconds(5)).orElseThrow()) {
                assertThat(permit.isValid()).isTrue();
                assertThat(exports.availablePermits()).isEqualTo(1);
            }
            assertThat(context.getBean(SyncCounters.class).counter("orders").increment())
                    .isEqualTo(1);
            CompletableFuture<LeaderTerm> elected = new CompletableFuture<>();
            context.getBean(SyncElections.class).join("importer", new TermRecorder(elected));
            assertThat(elected).succeedsWithin(BOUND);
            SyncRegistry registry = context.getBean(SyncRegistry.class);
            registry.register(ServiceInstance.of("orders", "localhost", 8080));
            assertThat(registry.fetch("orders").all()).hasSize(1);
        });
    }

    @Test
    void eachRecipeHasTheConfiguredLease() {
        runner.withPropertyValues("sync.semaphore.lease=10m", "sync.election.lease=10m")
                .run(context -> {
                    Permit permit = context.getBean(SyncSemaphores.class)
                            .semaphore("exports", 2)
                            .tryAcquire(Duration.ofSeconds(5))
                            .orElseThrow();
                    assertThat(permit.remaining()).isBetween(Duration.ofMinutes(9), Duration.ofMinutes(10));
                    permit.close();
                    CompletableFuture<LeaderTerm> elected = new CompletableFuture<>();
                    context.getBean(SyncElections.class).join("importer", new TermRecorder(elected));
                    assertThat(elected).succeedsWithin(BOUND);
                    assertThat(elected.join().remaining()).isBetween(Duration.ofMinutes(9), Duration.ofMinutes(10));
                });
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void ownerNameIncludesHostWithoutTheVariable() throws IOException {
        try (BufferedReader output = new ProcessBuilder("uname", "-n").start().inputReader()) {
            assertThat(ProcessName.of(new MockEnvironment()))
                    .isEqualTo("application@" + output.readLine() + ":"
                            + ProcessHandle.current().pid());
        }
    }

    @Test
    void ownerNameIncludesHost() {
        runner.withPropertyValues("spring.application.name=orders", "HOSTNAME=orders-7f9c")
                .run(context -> {
                    SyncElections elections = context.getBean(SyncElections.class);
                    ElectionView view = elections.observe("importer");
                    elections.join("importer", new TermRecorder(new CompletableFuture<>()));
                    eventually()
                            .untilAsserted(() -> assertThat(view.leader().map(Leader::owner))
                                    .contains("orders@orders-7f9c:"
                                            + ProcessHandle.current().pid()));
                });
    }

    @Test
    void backsOffForCustomLocks() {
        runner.withUserConfiguration(OwnLocks.class)
                .run(context ->
                        assertThat(context).hasSingleBean(SyncLocks.class).hasBean("ownLocks"));
    }

    @Test
    void backsOffWhenDisabled() {
        runner.withPropertyValues("sync.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(SyncLocks.class));
    }

    private record TermRecorder(CompletableFuture<LeaderTerm> elected) implements LeadershipListener {

        @Override
        public void elected(LeaderTerm term) {
            elected.complete(term);
        }

        @Override
        public void revoked(LeaderTerm term, RevocationReason reason) {}
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnLocks {

        @Bean
        SyncLocks ownLocks(SyncService service) {
            return SyncLocks.builder(service).prefix("mine:").build();
        }
    }
}
