package io.distsync.registry;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distsync.NothingLeftBehind;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.testsupport.tier.SlowTest;
import io.distsync.time.Scheduler;
import io.distsync.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** Tests registrations with lost replies, delayed replies and rejected writes. */
@Timeout(60)
@SlowTest
class RegistrationFaultTest {

    private static final ServiceInstance INSTANCE =
            ServiceInstance.of("orders", "10.0.0.1", 8080).withId("one");

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private final VirtualTime time = new VirtualTime();
    private final LocalSyncBackend store =
            LocalSyncBackend.builder().time(time).scheduler(time).build();
    private final FaultyBackend backend = new FaultyBackend(store);
    private final SyncService service =
            SyncService.builder(backend).timeout(Duration.ofMillis(300)).build();
    private final SyncService longTimeoutService = SyncService.using(backend);
    private final SyncService others = SyncService.using(store);
    private final SyncRegistry registry = SyncRegistry.using(service);
    private final SyncRegistry longTimeoutRegistry = SyncRegistry.using(longTimeoutService);
    private final SyncRegistry otherRegistry = SyncRegistry.using(others);

    @AfterEach
    void close() {
        backend.fault = Fault.NONE;
        registry.close();
        longTimeoutRegistry.close();
        otherRegistry.close();
        service.close();
        longTimeoutService.close();
        others.close();
        store.close();
    }

    private List<ServiceInstance> stored() {
        return otherRegistry.fetch("orders").all();
    }

    private static void awaitRegistered(Registration registration) {
        eventually().until(() -> registration.status() == RegistrationStatus.REGISTERED);
    }

    @Test
    void registrationIsRetriedAfterALostReply() {
        backend.fault = Fault.LOST_REPLIES;
        Registration registration = registry.register(INSTANCE);
        assertThat(registration.status()).isEqualTo(RegistrationStatus.RETRYING);
        assertThat(stored()).containsExactly(INSTANCE);
        backend.fault = Fault.NONE;
        awaitRegistered(registration);
        assertThat(stored()).containsExactly(INSTANCE);
    }

    @Test
    void firstSuccessIsLoggedOnce() {
        Logger log = (Logger) LoggerFactory.getLogger(Registrant.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        try {
            backend.fault = Fault.LOST_REPLIES;
            Registration registration = registry.register(INSTANCE);
            backend.fault = Fault.NONE;
            awaitRegistered(registration);
            registration.update(instance -> instance.withWeight(2));
        } finally {
            log.detachAppender(lines);
        }
        assertThat(lines.list)
                .filteredOn(line -> line.getLevel() == Level.INFO)
                .extracting(ILoggingEvent::getFormattedMessage)
                .containsExactly("Instance 'one' of service 'orders' is registered at 10.0.0.1:8080 with status UP");
    }

    @Test
    void closeAfterALostReplyDeletesTheEntry() {
        backend.fault = Fault.LOST_REPLIES;
        Registration registration = registry.register(INSTANCE);
        assertThat(stored()).containsExactly(INSTANCE);
        backend.fault = Fault.NONE;
        registration.close();
        assertThat(stored()).isEmpty();
    }

    @Test
    void updateIsRetriedAfterALostReply() {
        Registration registration = registry.register(INSTANCE);
        backend.fault = Fault.LOST_REPLIES;
        assertThat(registration.update(instance -> instance.withWeight(2))).isEqualTo(RegistrationStatus.RETRYING);
        backend.fault = Fault.NONE;
        awaitRegistered(registration);
        assertThat(stored()).containsExactly(INSTANCE.withWeight(2));
    }

    @Test
    void closeDoesNotDeleteAnotherRegistration() {
        backend.fault = Fault.LOST_REPLIES;
        Registration registration = registry.register(INSTANCE);
        otherRegistry.register(INSTANCE.withWeight(5));
        backend.fault = Fault.NONE;
        registration.close();
        assertThat(stored()).containsExactly(INSTANCE.withWeight(5));
    }

    @Test
    void rejectedRegistrationThrowsAndStoresNothing() {
        backend.fault = Fault.REJECTION;
        assertThatThrownBy(() -> registry.register(INSTANCE)).isInstanceOf(RejectedException.class);
        assertThatThrownBy(() -> registry.registerAsync(INSTANCE).join()).hasCauseInstanceOf(RejectedException.class);
        backend.fault = Fault.NONE;
        assertThat(stored()).isEmpty();
    }

    @Test
    void rejectedUpdateIsReverted() {
        Registration registration = registry.register(INSTANCE);
        backend.fault = Fault.REJECTION;
        assertThatThrownBy(() -> registration.update(instance -> instance.withWeight(2)))
                .isInstanceOf(RejectedException.class);
        assertThat(registration.instance()).isEqualTo(INSTANCE);
        backend.fault = Fault.NONE;
        awaitRegistered(registration);
        assertThat(stored()).containsExactly(INSTANCE);
    }

    @Test
    void laterUpdatesDoNotStarveAnEarlierCaller() {
        Registration registration = longTimeoutRegistry.register(INSTANCE);
        backend.hold();
        CompletableFuture<RegistrationStatus> before = registration.updateAsync(instance -> instance.withWeight(2));
        for (int weight = 3; weight < 10; weight++) {
            backend.awaitCommit();
            CompletableFuture<RegistrationStatus> next = registration.updateAsync(withWeight(weight));
            backend.applyOne(); // This also starts the next write.
            assertThat(before.orTimeout(5, TimeUnit.SECONDS).join()).isEqualTo(RegistrationStatus.REGISTERED);
            before = next;
        }
        backend.applyOne();
        assertThat(before.join()).isEqualTo(RegistrationStatus.REGISTERED);
        assertThat(stored()).containsExactly(INSTANCE.withWeight(9));
    }

    @Test
    void updateAfterARejectedUpdateIsWritten() {
        Registration registration = longTimeoutRegistry.register(INSTANCE);
        backend.hold();
        CompletableFuture<RegistrationStatus> first = registration.updateAsync(withWeight(2));
        backend.awaitCommit();
        CompletableFuture<RegistrationStatus> second = registration.updateAsync(withWeight(3));
        backend.rejectOne();
        assertThatThrownBy(first::join).hasCauseInstanceOf(RejectedException.class);
        backend.applyOne();
        assertThat(second.join()).isEqualTo(RegistrationStatus.REGISTERED);
        assertThat(stored()).containsExactly(INSTANCE.withWeight(3));
    }

    private static UnaryOperator<ServiceInstance> withWeight(int weight) {
        return instance -> instance.withWeight(weight);
    }

    @Test
    void interruptWithdrawsTheRegistration() {
        backend.fault = Fault.LOST_REPLIES;
        Thread.currentThread().interrupt();
        assertThatThrownBy(() -> registry.register(INSTANCE)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(Thread.interrupted()).isTrue();
        backend.fault = Fault.NONE;
        eventually().until(() -> stored().isEmpty());
    }

    @Test
    void serviceThatIsClosedFirstEndsTheRegistration() {
        Registration registration = registry.register(INSTANCE);
        service.close();
        registry.close();
        assertThat(registration.status()).isEqualTo(RegistrationStatus.CLOSED);
        assertThat(stored()).as("instances before the lease expires").containsExactly(INSTANCE);
    }

    @Test
    void jitterSpreadsTheWritesOfLostEntries() {
        Duration lease = Duration.ofSeconds(30);
        RegistrationOptions options =
                RegistrationOptions.defaults().withLease(lease).withJitter(Duration.ofSeconds(4));
        TimerCounter jitterTimers = new TimerCounter(time, options.jitter(), new AtomicInteger());
        try (SyncRegistry onVirtualTime =
                SyncRegistry.builder(others).time(time).scheduler(jitterTimers).build()) {
            List<Registration> all = new ArrayList<>();
            for (int i = 0; i < 60; i++) {
                all.add(onVirtualTime.register(INSTANCE.withId("i" + i), options));
            }
            SyncMap<StoredInstance> map = others.map(Topic.of("registry:orders", StoredInstance.class));
            all.forEach(each -> map.remove(each.instance().id()));
            time.advance(lease.dividedBy(3));
            eventually()
                    .until(() -> registered(all) == 0 && jitterTimers.count().get() >= 60);
            time.advance(Duration.ofSeconds(2));
            eventually().until(() -> registered(all) > 0);
            assertThat(registered(all))
                    .as("registrations after half of the jitter")
                    .isLessThan(60);
            time.advance(Duration.ofSeconds(2));
            eventually().until(() -> registered(all) == 60);
        }
    }

    private static long registered(List<Registration> all) {
        return all.stream()
                .filter(each -> each.status() == RegistrationStatus.REGISTERED)
                .count();
    }

    /** Counts the scheduled timers whose delay is at most {@code maxDelay}. */
    private record TimerCounter(Scheduler delegate, Duration maxDelay, AtomicInteger count) implements Scheduler {

        @Override
        public Cancellable schedule(Runnable task, Duration delay) {
            Cancellable timer = delegate.schedule(task, delay);
            if (delay.compareTo(maxDelay) <= 0) {
                count.incrementAndGet();
            }
            return timer;
        }

        @Override
        public void close() {}
    }

    private enum Fault {
        NONE,
        LOST_REPLIES,
        REJECTION,
        HELD_COMMITS
    }

    private static final class FaultyBackend extends ForwardingSyncBackend {

        private record Held(Commit commit, CompletableFuture<CommitResult> result) {}

        private final Queue<Held> held = new ConcurrentLinkedQueue<>();
        private volatile Fault fault = Fault.NONE;

        FaultyBackend(SyncBackend backend) {
            super(backend);
        }

        /** Holds each further commit until the test applies or rejects it. */
        void hold() {
            fault = Fault.HELD_COMMITS;
        }

        /** Waits until a commit is held, so that the next update needs another commit. */
        void awaitCommit() {
            eventually().until(() -> !held.isEmpty());
        }

        void applyOne() {
            Held next = awaitHeld();
            super.commit(next.commit).thenAccept(next.result::complete);
        }

        void rejectOne() {
            awaitHeld().result.completeExceptionally(new RejectedException("rejected"));
        }

        private Held awaitHeld() {
            return eventually().until(held::poll, Objects::nonNull);
        }

        @Override
        public CompletionStage<CommitResult> commit(Commit commit) {
            return switch (fault) {
                case HELD_COMMITS -> {
                    Held waiting = new Held(commit, new CompletableFuture<>());
                    held.add(waiting);
                    yield waiting.result;
                }
                case NONE -> super.commit(commit);
                case LOST_REPLIES ->
                    super.commit(commit)
                            .thenCompose(result ->
                                    CompletableFuture.failedFuture(new OutcomeUnknownException("reply lost")));
                case REJECTION -> CompletableFuture.failedFuture(new RejectedException("rejected"));
            };
        }
    }
}
