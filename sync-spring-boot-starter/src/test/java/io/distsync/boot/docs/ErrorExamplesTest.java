package io.distsync.boot.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.Versioned;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.TransientFailures;
import io.distsync.boot.autoconfigure.SilentBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.docs.Votes.Tally;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.DeadlineExceededException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.error.SyncException;
import io.distsync.lock.SyncLocks;
import io.github.resilience4j.bulkhead.Bulkhead;
import io.github.resilience4j.bulkhead.BulkheadConfig;
import io.github.resilience4j.bulkhead.BulkheadFullException;
import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig;
import io.github.resilience4j.circuitbreaker.CircuitBreakerConfig.SlidingWindowType;
import io.github.resilience4j.core.IntervalFunction;
import io.github.resilience4j.retry.Retry;
import io.github.resilience4j.retry.RetryConfig;
import io.github.resilience4j.timelimiter.TimeLimiter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.aopalliance.aop.Advice;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.retry.RetryException;
import org.springframework.core.retry.RetryPolicy;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.resilience.annotation.ConcurrencyLimit;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.stereotype.Service;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Runs the examples in docs/state/errors.md, and verifies its advice on retries, time limits and circuit breakers.
 *
 * <p>The class is long because it keeps each example beside its tests.
 */
class ErrorExamplesTest {

    private final ExampleNodes nodes = new ExampleNodes();
    private final SilentBackend store = new SilentBackend(nodes.connect());
    private final SyncService service =
            SyncService.builder(store).timeout(Duration.ofMillis(300)).build();
    private final SyncLocks locks = SyncLocks.using(service);
    private final Retry retry = retry();
    private final List<String> shown = new ArrayList<>();

    @AfterEach
    void close() {
        locks.close();
        service.close();
        nodes.close();
    }

    static Retry retry() {
        RetryConfig config = RetryConfig.custom()
                .maxAttempts(4)
                .intervalFunction(IntervalFunction.ofExponentialRandomBackoff(Duration.ofMillis(200), 2.0))
                .retryOnException(SyncException::isRetryable)
                .build();
        return Retry.of("counting", config);
    }

    Versioned<AppState> count() {
        return retry.executeSupplier(() -> service.optimisticUpdate(AppState.class, state -> state.plus(1)));
    }

    @Test
    void unappliedUpdateIsRetried() {
        store.refuse(ErrorExamplesTest::unreachable);
        retry.getEventPublisher().onRetry(event -> store.refuse(null));

        assertThat(count().value().counter()).isEqualTo(1).isEqualTo(storedCount());
        assertThat(retry.getMetrics().getNumberOfSuccessfulCallsWithRetryAttempt())
                .isEqualTo(1);
    }

    @Test
    void unknownOutcomeIsNotRetried() {
        count();
        store.loseReplies(ErrorExamplesTest::noReply);

        assertThatThrownBy(this::count).isInstanceOf(OutcomeUnknownException.class);
        assertThat(retry.getMetrics().getNumberOfFailedCallsWithoutRetryAttempt())
                .isEqualTo(1);
        store.loseReplies(null);
        assertThat(count().value().counter()).isEqualTo(3).isEqualTo(storedCount());
    }

    @Test
    void rejectedUpdateIsNotRetried() {
        store.refuse(() -> new RejectedException("permission denied"));

        assertThatThrownBy(this::count).isInstanceOf(RejectedException.class);
        assertThat(retry.getMetrics().getNumberOfFailedCallsWithoutRetryAttempt())
                .isEqualTo(1);
    }

    @Test
    void exceptionTellsWhetherTheVoteWasCounted() {
        Votes votes = new Votes(service.sync(Tally.class));
        assertThat(votes.vote()).isEqualTo("Your vote was counted.");

        // The node knows the state from the first vote, so the lost reply is that of a commit and not of a read.
        store.loseReplies(ErrorExamplesTest::noReply);
        assertThat(votes.vote()).startsWith("Your vote may have been counted.");
        store.refuse(() -> new RejectedException("permission denied"));
        assertThat(votes.vote()).isEqualTo("Your vote was not counted.");

        assertThat(nodes.node().sync(Tally.class).get().count()).isEqualTo(2);
    }

    @SyncTopic("voters")
    record Voters(Set<String> users) {

        Voters() {
            this(Set.of());
        }

        Voters with(String user) {
            Set<String> all = new HashSet<>(users);
            all.add(user);
            return new Voters(all);
        }
    }

    int vote(DistributedSync<Voters> voters, String user) {
        return voters.update(current -> current.with(user)).value().users().size();
    }

    private final Retry evenIfUnknown = Retry.of(
            "voters",
            RetryConfig.custom()
                    .maxAttempts(4)
                    .retryOnException(
                            failure -> SyncException.isRetryable(failure) || failure instanceof OutcomeUnknownException)
                    .build());

    @Test
    void idempotentUpdateIsRetriedAfterAnUnknownOutcome() {
        DistributedSync<Voters> voters = service.sync(Voters.class);
        vote(voters, "ada");
        store.loseReplies(ErrorExamplesTest::noReply);
        evenIfUnknown.getEventPublisher().onRetry(event -> store.loseReplies(null));

        assertThat(evenIfUnknown.executeSupplier(() -> vote(voters, "bob"))).isEqualTo(2);
        assertThat(nodes.node().sync(Voters.class).get().users()).containsExactlyInAnyOrder("ada", "bob");
        assertThat(evenIfUnknown.getMetrics().getNumberOfSuccessfulCallsWithRetryAttempt())
                .isEqualTo(1);
    }

    @Service
    static class Counting {

        private final DistributedSync<Tally> tally;

        Counting(DistributedSync<Tally> tally) {
            this.tally = tally;
        }

        @Retryable(predicate = TransientFailures.class, maxRetries = 3, delay = 200, multiplier = 2, jitter = 100)
        @ConcurrencyLimit(8)
        public void count() {
            tally.update(current -> new Tally(current.count() + 1));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableResilientMethods
    @Import(Counting.class)
    static class Resilient {}

    @Test
    void annotatedMethodIsRetried() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class))
                .withPropertyValues("sync.timeout=300ms", "sync.circuit-breaker.enabled=false")
                .withBean(SyncBackend.class, () -> store)
                .withUserConfiguration(Resilient.class)
                .run(context -> {
                    Counting counting = context.getBean(Counting.class);
                    store.refuse(ErrorExamplesTest::unreachable);
                    CompletableFuture<Void> healed = CompletableFuture.runAsync(
                            () -> store.refuse(null), CompletableFuture.delayedExecutor(400, TimeUnit.MILLISECONDS));
                    counting.count();
                    assertThat(nodes.node().sync(Tally.class).get().count()).isEqualTo(1);
                    healed.join();

                    store.refuse(() -> new RejectedException("permission denied"));
                    assertThatThrownBy(counting::count).isInstanceOf(RejectedException.class);

                    assertThat(Stream.of(((Advised) counting).getAdvisors())
                                    .map(Advisor::getAdvice)
                                    .map(Advice::getClass)
                                    .map(Class::getSimpleName))
                            .as("interceptors, outermost first")
                            .containsExactly("ConcurrencyLimitInterceptor", "RetryAnnotationInterceptor");
                });
    }

    RetryTemplate retryTemplate() {
        return new RetryTemplate(RetryPolicy.builder()
                .predicate(SyncException::isRetryable)
                .maxRetries(3)
                .delay(Duration.ofMillis(200))
                .multiplier(2)
                .jitter(Duration.ofMillis(100))
                .build());
    }

    Versioned<AppState> countByTemplate() throws RetryException {
        return retryTemplate().execute(() -> service.optimisticUpdate(AppState.class, state -> state.plus(1)));
    }

    @Test
    void templateDoesNotRepeatAnUnknownOutcome() throws RetryException {
        store.refuse(() -> new RejectedException("permission denied"));
        assertThatThrownBy(this::countByTemplate).hasCauseInstanceOf(RejectedException.class);
        store.refuse(null);
        countByTemplate();
        store.loseReplies(ErrorExamplesTest::noReply);
        assertThatThrownBy(this::countByTemplate).hasCauseInstanceOf(OutcomeUnknownException.class);
        store.loseReplies(null);
        assertThat(countByTemplate().value().counter()).isEqualTo(3).isEqualTo(storedCount());
    }

    void countWithin(TimeLimiter limiter) throws Exception {
        CompletableFuture<Versioned<AppState>> update =
                service.optimisticUpdateAsync(AppState.class, state -> state.plus(1));
        try {
            limiter.executeFutureSupplier(() -> update);
        } catch (TimeoutException e) {
            show(update.isCancelled() ? "certainly not applied" : "applied once, or not at all");
        }
    }

    @Test
    void futureReportsTheOutcomeAfterATimeLimit() throws Exception {
        TimeLimiter limiter = TimeLimiter.of(Duration.ofMillis(50));

        store.refuse(ErrorExamplesTest::unreachable);
        countWithin(limiter);
        store.refuse(null);
        service.send(AppState.class, new AppState());
        service.fetchLatest(AppState.class);
        store.loseReplies(ErrorExamplesTest::noReply);
        countWithin(limiter);

        assertThat(shown).containsExactly("certainly not applied", "applied once, or not at all");
    }

    CircuitBreaker breaker() {
        CircuitBreakerConfig config = CircuitBreakerConfig.custom()
                .slidingWindow(2, 2, SlidingWindowType.COUNT_BASED)
                .failureRateThreshold(100)
                .recordExceptions(DeadlineExceededException.class, OutcomeUnknownException.class)
                .waitDurationInOpenState(Duration.ofSeconds(2))
                .build();
        return CircuitBreaker.of("counting", config);
    }

    @Test
    void circuitOpensOnTimeoutsButNotOnRejections() {
        CircuitBreaker breaker = breaker();
        Runnable counting =
                breaker.decorateRunnable(() -> service.optimisticUpdate(AppState.class, state -> state.plus(1)));

        store.refuse(() -> new RejectedException("permission denied"));
        for (int i = 0; i < 4; i++) {
            assertThatThrownBy(counting::run).isInstanceOf(RejectedException.class);
        }
        assertThat(breaker.getState()).isEqualTo(CircuitBreaker.State.CLOSED);
        store.refuse(ErrorExamplesTest::unreachable);
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(counting::run).isInstanceOf(DeadlineExceededException.class);
        }
        assertThat(breaker.getState()).isEqualTo(CircuitBreaker.State.OPEN);
    }

    private final Bulkhead exports = Bulkhead.of(
            "exports",
            BulkheadConfig.custom()
                    .maxConcurrentCalls(4)
                    .maxWaitDuration(Duration.ZERO)
                    .build());

    String exported(String id) {
        return exports.executeSupplier(() -> export(id));
    }

    @Test
    void fullBulkheadRejectsCalls() {
        for (int i = 0; i < 4; i++) {
            exports.acquirePermission();
        }
        assertThatThrownBy(() -> exported("42")).isInstanceOf(BulkheadFullException.class);
        exports.releasePermission();
        assertThat(exported("42")).isEqualTo("exported 42");
    }

    String shipped(TransactionTemplate transactions) {
        return retry.executeSupplier(() ->
                locks.withLock("order:42", Duration.ofSeconds(5), grant -> transactions.execute(status -> ship("42"))));
    }

    @Test
    void lockIsHeldUntilTheTransactionIsCommitted() {
        List<Boolean> freeAtCommit = new ArrayList<>();
        TransactionTemplate transactions = new TransactionTemplate(new CallbackTransactionManager(
                () -> freeAtCommit.add(locks.tryLock("order:42", Duration.ZERO).isPresent())));

        assertThat(shipped(transactions)).isEqualTo("shipped 42");
        assertThat(freeAtCommit).containsExactly(false);
        assertThat(locks.tryLock("order:42", Duration.ofSeconds(5))).isPresent();
    }

    private long storedCount() {
        return nodes.node().fetchLatest(AppState.class).orElseThrow().value().counter();
    }

    private void show(String text) {
        shown.add(text);
    }

    private static String export(String id) {
        return "exported " + id;
    }

    private static String ship(String id) {
        return "shipped " + id;
    }

    private static RuntimeException unreachable() {
        return new BackendUnavailableException("unreachable");
    }

    private static RuntimeException noReply() {
        return new OutcomeUnknownException("no reply");
    }

    /** A transaction manager without a resource. It runs a callback on each commit. */
    private static final class CallbackTransactionManager extends AbstractPlatformTransactionManager {

        private static final long serialVersionUID = 1L;

        private final transient Runnable atCommit;

        CallbackTransactionManager(Runnable atCommit) {
            this.atCommit = atCommit;
        }

        @Override
        protected Object doGetTransaction() {
            return this;
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {
            atCommit.run();
        }

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }
}
