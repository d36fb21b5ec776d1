package io.distsync.boot.internal.method;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.EachShard;
import io.distsync.boot.ErrorHandling;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.LeadershipGranted;
import io.distsync.boot.LeadershipRevoked;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerErrorHandler;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.SyncShardGroups;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.boot.autoconfigure.shard.SyncShardsAutoConfiguration;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.tier.SlowTest;
import java.lang.invoke.MethodHandles;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.description.annotation.AnnotationDescription;
import net.bytebuddy.dynamic.loading.ClassLoadingStrategy;
import net.bytebuddy.implementation.SuperMethodCall;
import net.bytebuddy.matcher.ElementMatchers;
import org.h2.Driver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.task.TaskExecutor;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;

/**
 * Compares each annotation with a method that is only transactional, for each propagation and each kind of caller. The
 * class is long because it contains the annotated beans for its cases.
 */
@SlowTest
class TransactionMatrixTest {

    private static final Executor OTHER_THREAD = task ->
            CompletableFuture.runAsync(task, it -> new Thread(it).start()).join();

    private static final List<Form> FORMS = List.of(
            new Form("locked", Jobs::locked, Jobs::plain),
            new Form("leader", Jobs::leader, Jobs::plain),
            new Form("shard", Jobs::shard, Jobs::plain),
            new Form("locked stage", (jobs, body) -> jobs.lockedStage(body).join(), Jobs::plain),
            new Form("leader stage", (jobs, body) -> jobs.leaderStage(body).join(), Jobs::plain),
            new Form("locked async", Jobs::lockedAsync, Jobs::async),
            new Form("leader async", Jobs::leaderAsync, Jobs::async),
            new Form("shard async", Jobs::shardAsync, Jobs::async));

    private final SimpleDriverDataSource database =
            new SimpleDriverDataSource(new Driver(), "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final JdbcTemplate jdbc = new JdbcTemplate(database);
    private final DataSourceTransactionManager manager = new DataSourceTransactionManager(database);
    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    SyncAutoConfiguration.class,
                    SyncLockAutoConfiguration.class,
                    SyncElectionAutoConfiguration.class,
                    SyncShardsAutoConfiguration.class,
                    SyncListenerAutoConfiguration.class))
            .withUserConfiguration(Application.class)
            .withBean(DataSourceTransactionManager.class, () -> manager)
            .withBean(TaskExecutor.class, () -> OTHER_THREAD::execute)
            .withPropertyValues("sync.shards.groups.x.count=1", "sync.shards.lease=1h", "sync.election.lease=1h");

    private record Form(String name, BiConsumer<Jobs, Runnable> annotated, BiConsumer<Jobs, Runnable> reference) {}

    private enum Caller {
        NO_TRANSACTION,
        COMMITS,
        ROLLS_BACK
    }

    @BeforeEach
    void createTable() {
        jdbc.execute("create table log(writer varchar)");
    }

    @AfterEach
    void dropDatabase() {
        jdbc.execute("shutdown");
    }

    @ParameterizedTest
    @EnumSource
    void callsCommitLikeTransactionalMethodsAndLocksCoverTheCommit(Propagation propagation) {
        contexts.withBean(transactional(Jobs.class, propagation)).run(context -> {
            Jobs jobs = context.getBean(Jobs.class);
            SyncLocks locks = context.getBean(SyncLocks.class);
            eventually()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() ->
                            context.getBean(SyncShardGroups.class).group("x").owns("key"));
            for (Form form : FORMS) {
                for (Caller caller : Caller.values()) {
                    for (boolean fails : List.of(false, true)) {
                        String row = form.name() + ", caller " + caller + ", fails " + fails;
                        List<Boolean> lockedAtEnd = new ArrayList<>();
                        Runnable body = () -> {
                            atEndOfTransaction(() -> lockedAtEnd.add(isLocked(locks)));
                            write(fails);
                        };

                        List<String> actual =
                                outcome(caller, () -> form.annotated().accept(jobs, body));

                        assertThat(lockedAtEnd)
                                .as(row)
                                .doesNotContain(!form.name().startsWith("locked"));
                        assertThat(isLocked(locks)).as(row).isFalse();
                        assertThat(actual)
                                .as(row)
                                .isEqualTo(
                                        outcome(caller, () -> form.reference().accept(jobs, body)));
                    }
                }
            }
        });
    }

    @ParameterizedTest
    @EnumSource
    void listenerIgnoresTheTransactionOfTheWriter(Propagation propagation) {
        AtomicInteger calls = new AtomicInteger();
        Consumer<Boolean> body = fails -> {
            write(fails);
            calls.incrementAndGet();
        };
        SyncListenerErrorHandler handler = (id, error) -> {
            calls.incrementAndGet();
            return ErrorHandling.LOG_AND_CONTINUE;
        };
        contexts.withBean(transactional(Listener.class, propagation), body)
                .withBean("handler", SyncListenerErrorHandler.class, () -> handler)
                .run(context -> {
                    SyncListenerRegistry listeners = context.getBean(SyncListenerRegistry.class);
                    SyncService service = context.getBean(SyncService.class);
                    for (Caller caller : Caller.values()) {
                        for (boolean fails : List.of(false, true)) {
                            String state = caller + "-" + fails;
                            List<String> actual = outcome(caller, () -> {
                                int before = calls.get();
                                service.optimisticUpdate(
                                        Topic.of("x", String.class).withInitial(() -> ""), last -> state);
                                listeners.start("x");
                                eventually().pollInterval(Duration.ofMillis(1)).until(() -> calls.get() > before);
                                listeners.stop("x"); // Waits for the commit.
                            });

                            assertThat(actual.contains("body")).as(state).isEqualTo(commitsAlone(propagation, fails));
                        }
                    }
                });
    }

    @ParameterizedTest
    @EnumSource
    void leadershipEventsHaveTheirOwnTransactions(Propagation propagation) {
        for (boolean fails : List.of(false, true)) {
            Runnable body = () -> write(fails);
            contexts.withBean(Jobs.class)
                    .withBean(transactional(Events.class, propagation), body)
                    .run(context -> callFrom(
                            Caller.ROLLS_BACK, () -> context.getBean(Jobs.class).leader(() -> {})));

            assertThat(takeRows()).isEqualTo(commitsAlone(propagation, fails) ? List.of("body", "body") : List.of());
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {LockedFlux.class, LeaderFlux.class, ShardFlux.class, ListenerFlux.class})
    void reactiveResultFailsStartup(Class<?> bean) {
        contexts.withBean(bean)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining(bean.getSimpleName() + ".run(String) returns"));
    }

    private static boolean commitsAlone(Propagation propagation, boolean fails) {
        return switch (propagation) {
            case MANDATORY -> false;
            case REQUIRED, REQUIRES_NEW, NESTED -> !fails;
            case SUPPORTS, NOT_SUPPORTED, NEVER -> true;
        };
    }

    /** Returns the committed rows and the exceptions of the call and of the caller's commit. */
    private List<String> outcome(Caller caller, Runnable call) {
        List<String> outcome = callFrom(caller, call);
        outcome.addAll(takeRows());
        return outcome;
    }

    private List<String> callFrom(Caller caller, Runnable call) {
        List<String> failures = new ArrayList<>();
        if (caller == Caller.NO_TRANSACTION) {
            attempt(call, failures);
        } else {
            attempt(
                    () -> new TransactionTemplate(manager).executeWithoutResult(status -> {
                        jdbc.update("insert into log values('caller')");
                        attempt(call, failures);
                        if (caller == Caller.ROLLS_BACK) {
                            status.setRollbackOnly();
                        }
                    }),
                    failures);
        }
        return failures;
    }

    private static void attempt(Runnable call, List<String> failures) {
        try {
            call.run();
        } catch (RuntimeException e) {
            failures.add(NestedExceptionUtils.getMostSpecificCause(e).toString());
        }
    }

    private void write(boolean fails) {
        jdbc.update("insert into log values('body')");
        if (fails) {
            throw new IllegalStateException("expected");
        }
    }

    private List<String> takeRows() {
        return jdbc.query(
                "select writer from old table (delete from log) order by writer",
                (row, number) -> Objects.requireNonNull(row.getString(1)));
    }

    /** Runs the action after the current transaction and before all other synchronizations, or now without one. */
    private static void atEndOfTransaction(Runnable action) {
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            action.run();
            return;
        }
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void beforeCompletion() {
                action.run();
            }
        });
    }

    private static boolean isLocked(SyncLocks locks) {
        return locks.status().stream().anyMatch(status -> !status.grants().isEmpty());
    }

    /** Creates a subclass that adds {@link Transactional} to each method. */
    private static <T> Class<? extends T> transactional(Class<T> type, Propagation propagation) {
        return new ByteBuddy()
                .subclass(type)
                .method(ElementMatchers.isDeclaredBy(type))
                .intercept(SuperMethodCall.INSTANCE)
                .annotateMethod(AnnotationDescription.Builder.ofType(Transactional.class)
                        .define("propagation", propagation)
                        .build())
                .make()
                .load(type.getClassLoader(), ClassLoadingStrategy.UsingLookup.of(MethodHandles.lookup()))
                .getLoaded();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    @EnableAsync(proxyTargetClass = true)
    static class Application {}

    static class Jobs {

        void plain(Runnable body) {
            body.run();
        }

        @Async
        void async(Runnable body) {
            body.run();
        }

        @SyncLocked("x")
        void locked(Runnable body) {
            body.run();
        }

        @SyncLocked("x")
        CompletableFuture<String> lockedStage(Runnable body) {
            body.run();
            return CompletableFuture.supplyAsync(() -> "done");
        }

        @Async
        @SyncLocked("x")
        void lockedAsync(Runnable body) {
            body.run();
        }

        @LeaderOnly("x")
        void leader(Runnable body) {
            body.run();
        }

        @LeaderOnly("x")
        CompletableFuture<String> leaderStage(Runnable body) {
            body.run();
            return CompletableFuture.supplyAsync(() -> "done");
        }

        @Async
        @LeaderOnly("x")
        void leaderAsync(Runnable body) {
            body.run();
        }

        @EachShard("x")
        void shard(Runnable body) {
            body.run();
        }

        @Async
        @EachShard("x")
        void shardAsync(Runnable body) {
            body.run();
        }
    }

    static class Listener {

        private final Consumer<Boolean> body;

        Listener(Consumer<Boolean> body) {
            this.body = body;
        }

        @SyncListener(id = "x", topic = "x", errorHandler = "handler", autoStartup = "false")
        void changed(String state) {
            body.accept(state.endsWith("true"));
        }
    }

    static class Events {

        private final Runnable body;

        Events(Runnable body) {
            this.body = body;
        }

        @EventListener({LeadershipGranted.class, LeadershipRevoked.class})
        void changed() {
            body.run();
        }
    }

    static class LockedFlux {

        @SyncLocked("x")
        Flux<String> run(String value) {
            return Flux.just(value);
        }
    }

    static class LeaderFlux {

        @LeaderOnly("x")
        Flux<String> run(String value) {
            return Flux.just(value);
        }
    }

    static class ShardFlux {

        @EachShard("x")
        Flux<String> run(String value) {
            return Flux.just(value);
        }
    }

    static class ListenerFlux {

        @SyncListener(topic = "x")
        Flux<String> run(String value) {
            return Flux.just(value);
        }
    }
}
