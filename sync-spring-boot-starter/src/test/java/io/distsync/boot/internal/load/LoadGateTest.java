package io.distsync.boot.internal.load;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.boot.availability.ReadinessState.ACCEPTING_TRAFFIC;
import static org.springframework.boot.availability.ReadinessState.REFUSING_TRAFFIC;

import io.distsync.Delivery;
import io.distsync.DistributedSync;
import io.distsync.MapReplica;
import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.Topic;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.Page;
import io.distsync.backend.Scope;
import io.distsync.backend.Selection;
import io.distsync.boot.LeadershipGranted;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncListenerRegistry;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.HoldingBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.boot.autoconfigure.config.SyncConfigAutoConfiguration;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import io.distsync.boot.autoconfigure.event.SyncEventAutoConfiguration;
import io.distsync.boot.autoconfigure.registry.SyncRegistrationAutoConfiguration;
import io.distsync.election.ElectionView;
import io.distsync.election.SyncElections;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.FailurePolicy;
import io.distsync.event.MemoryReadModel;
import io.distsync.event.Projection;
import io.distsync.event.ProjectionStatus;
import io.distsync.internal.context.NotLoadedException;
import io.distsync.internal.deployment.NodeState;
import io.distsync.registry.SyncRegistry;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.Banner;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration;
import org.springframework.boot.kafka.autoconfigure.KafkaAutoConfiguration;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.context.support.GenericApplicationContext;

/** Tests the readiness of an application whose listener methods and views load. Its size is that of the rule's many cases. */
@ExtendWith(OutputCaptureExtension.class)
class LoadGateTest {

    private static final int TOKENS = 20;

    private final HoldingBackend backend = new HoldingBackend();
    private final Calls calls = new Calls();
    private final List<ConfigurableApplicationContext> contexts = new CopyOnWriteArrayList<>();

    @BeforeEach
    void fillStore() {
        try (SyncService other = SyncService.builder(backend).build()) {
            other.send(AppState.class, new AppState(1, ""));
            for (int i = 0; i < TOKENS; i++) {
                other.map(Topic.of(Token.class)).put("token-" + i, new Token("revoked"));
            }
        }
    }

    @AfterEach
    void close() {
        calls.allowAll();
        contexts.forEach(ConfigurableApplicationContext::close);
        backend.close();
    }

    @Test
    @DisplayName("F37: readiness waits for the last existing entry, but liveness does not")
    void slowListener(CapturedOutput output) {
        calls.allow(TOKENS - 1);
        var context = start(DenyList.class);

        assertThat(availability(context).getLivenessState()).isEqualTo(LivenessState.CORRECT);
        assertThat(readiness(context)).isEqualTo(REFUSING_TRAFFIC);
        eventually()
                .untilAsserted(() -> assertThat(output)
                        .contains("first load of listener 'deny' (20 entries loaded, 19 calls finished)"));
        assertThat(readiness(context)).isEqualTo(REFUSING_TRAFFIC);

        calls.allow(1);

        awaitEvents(context, ACCEPTING_TRAFFIC, ACCEPTING_TRAFFIC);
        assertThat(readiness(context)).isEqualTo(ACCEPTING_TRAFFIC);
        assertThat(context.getBean(Probe.class).probed)
                .as("the state that a probe finds during each event")
                .containsExactly(REFUSING_TRAFFIC, ACCEPTING_TRAFFIC);
    }

    @ParameterizedTest
    @ValueSource(classes = {EveryState.class, LatestState.class})
    @DisplayName("F37: readiness waits until the method of a state has returned")
    void stateListener(Class<?> listener) {
        var context = start(listener);
        assertThat(readiness(context)).isEqualTo(REFUSING_TRAFFIC);

        calls.allow(1);

        awaitReady(context);
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Handle.class,
                ReplicaOfMap.class,
                EntryOfMap.class,
                ReplicaBean.class,
                OwnReplica.class,
                OwnLambda.class,
                OwnServiceView.class,
                OwnElectionView.class,
                DenyList.class
            })
    @DisplayName("F37: readiness waits for a load that outlasts the start")
    void slowLoad(Class<?> user) {
        calls.allowAll();
        backend.hold();
        var context = start(user, "sync.timeout=50ms");
        assertThat(readiness(context)).isEqualTo(REFUSING_TRAFFIC);

        backend.release();

        awaitReady(context);
    }

    @ParameterizedTest
    @ValueSource(classes = {ForLeader.class, LaterChanges.class})
    @DisplayName("F37: readiness ignores a listener that waits for a leadership or wants only later changes")
    void exemptListener(Class<?> listener) {
        backend.hold();

        assertThat(readiness(start(listener))).isEqualTo(ACCEPTING_TRAFFIC);
    }

    @Test
    @DisplayName("F37: a stopped listener is exempt, and a later start does not end the readiness")
    void stoppedListener() {
        backend.hold();
        var context = start(DenyList.class, "sync.timeout=50ms");
        assertThat(readiness(context)).isEqualTo(REFUSING_TRAFFIC);

        context.getBean(SyncListenerRegistry.class).stop("deny");
        assertThat(readiness(context)).isEqualTo(ACCEPTING_TRAFFIC);

        context.getBean(SyncListenerRegistry.class).start("deny");
        assertThat(readiness(context)).isEqualTo(ACCEPTING_TRAFFIC);
    }

    @Test
    @DisplayName("F37: a listener that hangs is named, and the application becomes ready without it")
    void hangingListener(CapturedOutput output) {
        var context = start(DenyList.class, "sync.lifecycle.load-stall-timeout=200ms");

        awaitReady(context);

        assertThat(output).contains("gives up on listener 'deny' (20 entries loaded, 0 calls finished) after 200 ms");
    }

    @Test
    @DisplayName("F37: the wait outlasts the stall timeout for as long as calls finish")
    void progress() {
        var context = start(DenyList.class);
        var loads = new PendingLoads(
                context.getBeanFactory(),
                () -> context.getBean(SyncService.class),
                TimeSource::system,
                PendingLoads.POLL.multipliedBy(2));
        AwaitedLoad load = loads.unfinished().get(0);

        for (int i = 1; i < TOKENS; i++) {
            int steps = TOKENS + i;
            calls.allow(1);
            eventually().until(() -> load.progress().steps() == steps);
            loads.poll(loads.unfinished());
            loads.poll(loads.unfinished());
            assertThat(loads.unfinished()).containsExactly(load);
        }

        loads.poll(loads.unfinished());
        assertThat(loads.unfinished()).isEmpty();
    }

    @Test
    @DisplayName("F80, F79: an outage keeps a new node unready, delays no start, and is no stall")
    void outage(CapturedOutput output) {
        backend.hold();
        backend.markUnreachable(Instant.EPOCH);
        var context = start(DenyList.class, "sync.lifecycle.load-wait=1h", "sync.lifecycle.load-stall-timeout=900ms");
        eventually().untilAsserted(() -> assertThat(output).contains("but the store is down"));
        assertThat(readiness(context)).isEqualTo(REFUSING_TRAFFIC);

        calls.allowAll();
        backend.release();
        backend.markUnreachable(null);
        awaitReady(context);

        backend.markUnreachable(Instant.EPOCH);
        assertThat(readiness(context)).isEqualTo(ACCEPTING_TRAFFIC);
        assertThat(output).doesNotContain("gives up");
    }

    @Test
    @DisplayName("F37: an optional import keeps its local values during an outage, so its node is ready")
    void optionalImport() {
        backend.hold();
        backend.markUnreachable(Instant.EPOCH);

        var context = start(
                Importing.class, "spring.config.import=optional:sync:orders", "sync.lifecycle.load-stall-timeout=1d");

        assertThat(readiness(context)).isEqualTo(ACCEPTING_TRAFFIC);
    }

    @Test
    @DisplayName("F74: a constructor waits for its view beyond sync.timeout, as long as the start would")
    void constructorWaits() throws Exception {
        backend.hold();
        var starting = CompletableFuture.supplyAsync(
                () -> start(EagerReader.class, "sync.timeout=1ms", "sync.lifecycle.load-wait=1h"));
        eventually().during(Duration.ofMillis(300)).until(() -> !backend.held().isEmpty() && !starting.isDone());

        backend.release();

        assertThat(starting.get(BOUND.toSeconds(), TimeUnit.SECONDS).getBean(EagerReader.class).read)
                .isEqualTo(new AppState(1, ""));
    }

    @Test
    @DisplayName("F74: a constructor waits through a reconnect that follows sync.timeout")
    void constructorOutlastsAReconnect() throws Exception {
        backend.hold();
        var starting = CompletableFuture.supplyAsync(
                () -> start(EagerReader.class, "sync.timeout=1ms", "sync.lifecycle.load-wait=1h"));
        eventually().until(() -> !backend.held().isEmpty());

        backend.markUnreachable(Instant.now().plusSeconds(3_600)); // This outage stays young.
        eventually().during(Duration.ofMillis(300)).until(() -> !starting.isDone());
        backend.markUnreachable(null);
        backend.release();

        assertThat(starting.get(BOUND.toSeconds(), TimeUnit.SECONDS).getBean(EagerReader.class).read)
                .isEqualTo(new AppState(1, ""));
    }

    @Test
    @DisplayName("F81: readiness waits for the replay of a read model in memory, unless it has failed")
    void replay() {
        var context = start(Totals.class, "sync.lifecycle.load-stall-timeout=1d");
        assertThat(readiness(context)).isEqualTo(REFUSING_TRAFFIC);

        calls.allow(1);

        awaitReady(context);
        assertThat(context.getBean(Projection.class).status().state()).isEqualTo(ProjectionStatus.State.FAILED);
    }

    @Test
    @DisplayName("F37: with lazy initialization, a reactive application opens its injected handles at the start")
    void lazyReactiveApplication() {
        new ReactiveWebApplicationContextRunner()
                .withInitializer(context -> context.getBeanFactory()
                        .registerSingleton("lazy", new LazyInitializationBeanFactoryPostProcessor()))
                .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class))
                .withPropertyValues("sync.mode=local")
                .withBean("reader", Handle.class)
                .withBean("other", Calls.class)
                .run(context -> assertThat(context.getBeanFactory().getSingletonNames())
                        .contains("reader")
                        .doesNotContain("other"));
    }

    @Test
    @DisplayName("F74: a constructor that reads during an outage fails the start with an analysis")
    void constructorFails(CapturedOutput output) {
        backend.hold();
        backend.markUnreachable(Instant.EPOCH);

        assertThatThrownBy(() -> start(EagerReader.class, "sync.lifecycle.load-wait=1h"))
                .hasRootCauseInstanceOf(NotLoadedException.class);

        assertThat(output).contains("APPLICATION FAILED TO START", "the store is unreachable", "Start the store first");
    }

    @Test
    @DisplayName("F74: during the start, only a Raft member waits for a store that is down")
    void raftMemberWaitsForItsMajority() {
        try (StartupPatience patience = new StartupPatience(Duration.ofSeconds(30))) {
            var raft = new BackendInfo("raft", true, 1 << 20, Instant.EPOCH, Map.of());
            var redis = new BackendInfo("redis", true, 1 << 20, Instant.EPOCH, Map.of());

            assertThat(patience.lasts(redis, true, Duration.ZERO)).isFalse();
            assertThat(patience.lasts(raft, true, Duration.ofMinutes(4))).isTrue();
            assertThat(patience.lasts(raft, true, Duration.ofMinutes(5))).isFalse();
            assertThat(patience.lasts(raft, true, Duration.ZERO))
                    .as("a later read")
                    .isFalse();
        }
    }

    @ParameterizedTest
    @ServerTest
    @CsvSource({"redis, resetpass", "redis, -xadd", "kafka, resetpass"})
    @DisplayName(
            "F80, F79: a store that refuses the node keeps it unready beyond the stall timeout, but delays no start")
    void refusedNode(String mode, String rule, CapturedOutput output) {
        try (RedisServer redis = RedisServer.start(RedisServer.Durability.NONE)) {
            redis.call("ACL", "SETUSER", "shop", "on", ">secret", "~*", "&*", "+@all", rule);
            var context = run(
                    new SpringApplicationBuilder(App.class, WithRedis.class, Calls.class, DenyList.class, Handle.class)
                            .web(WebApplicationType.NONE)
                            .properties(
                                    "logging.level.io.distsync.boot.internal.load=info",
                                    "sync.mode=" + mode,
                                    "spring.data.redis.url=redis://shop:secret@127.0.0.1:" + redis.port(),
                                    "spring.kafka.bootstrap-servers=127.0.0.1:" + Ports.free(),
                                    "sync.timeout=1m",
                                    "sync.lifecycle.load-wait=1h",
                                    "sync.lifecycle.load-stall-timeout=1d"));
            eventually().untilAsserted(() -> assertThat(output).contains("but the store refuses this node"));
            assertThat(readiness(context)).isEqualTo(REFUSING_TRAFFIC);

            var loads = new PendingLoads(
                    context.getBeanFactory(),
                    () -> context.getBean(SyncService.class),
                    TimeSource::system,
                    PendingLoads.POLL);
            eventually().until(() -> loads.running(loads.unfinished()).isEmpty());
            loads.poll(loads.unfinished());
            loads.poll(loads.unfinished());
            assertThat(loads.unfinished()).hasSize(2);

            redis.call("ACL", "SETUSER", "shop", ">secret", "+@all");
            awaitReady(context);
            context.close();
        }
    }

    @Test
    @DisplayName("F79: only an outage of sync.timeout ends the wait of the start for a load that has begun")
    void reconnect() {
        backend.hold();
        var context = start(Handle.class, "sync.timeout=1h");
        Page all = backend.read("app_state", Selection.keys(""))
                .toCompletableFuture()
                .join();
        backend.held().get(0).onSnapshot(new Page(all.head(), all.entries(), true));

        var loads = new PendingLoads(
                context.getBeanFactory(),
                () -> context.getBean(SyncService.class),
                TimeSource::system,
                Duration.ofDays(1));

        backend.markUnreachable(Instant.now());
        assertThat(loads.running(loads.unfinished())).hasSize(1);

        backend.markUnreachable(Instant.EPOCH);
        assertThat(loads.running(loads.unfinished())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(classes = {DenyList.class, ReplicaOfMap.class})
    @DisplayName("F81: a view that is refused as too large keeps the application unready beyond the stall timeout")
    void refusedView(Class<?> user, CapturedOutput output) {
        NodeState.of(backend).memoryBudget().setViewLimit(1_000);
        var context = start(user, "sync.lifecycle.load-stall-timeout=100ms");

        eventually().untilAsserted(() -> assertThat(output).contains("(refused as too large)"));

        assertThat(readiness(context)).isEqualTo(REFUSING_TRAFFIC);
        assertThat(context.getBean(SyncService.class).status().notCurrent()).hasSize(1);
    }

    @Test
    @DisplayName("F81: the refusal of a view that a bean has opened through the service is only logged")
    void refusedViewOfABean(CapturedOutput output) {
        NodeState.of(backend).memoryBudget().setViewLimit(1_000);

        assertThat(readiness(start(OwnReplica.class))).isEqualTo(ACCEPTING_TRAFFIC);
        assertThat(output).contains("too large for a local view");
    }

    @Test
    @DisplayName("F81: readiness ignores a view that is opened through the service after the refresh")
    void laterView() {
        var context = start(EveryState.class, "sync.lifecycle.load-stall-timeout=1d");
        backend.hold();
        context.getBean(SyncService.class).map(Topic.of(Token.class)).replica();

        calls.allowAll();

        eventually().untilAsserted(() -> assertThat(readiness(context)).isEqualTo(ACCEPTING_TRAFFIC));
    }

    @Test
    @DisplayName("F79: by default, the start waits for the loads")
    void extendedStart(CapturedOutput output) throws Exception {
        var starting = CompletableFuture.supplyAsync(() -> run(withDefaults(DenyList.class)));
        eventually().untilAsserted(() -> assertThat(output).contains("first load of listener 'deny'"));
        assertThat(starting).isNotDone();

        calls.allowAll();

        var context = starting.get(BOUND.toSeconds(), TimeUnit.SECONDS);
        assertThat(calls.finished).hasValue(TOKENS);
        assertThat(context.getBean(Probe.class).probed).containsExactly(ACCEPTING_TRAFFIC);
    }

    @Test
    void readinessKeepsWaitingAfterTheLoadWait() {
        assertThat(readiness(start(DenyList.class, "sync.lifecycle.load-wait=100ms")))
                .isEqualTo(REFUSING_TRAFFIC);
    }

    @Test
    void readinessTimeoutDoesNotOfferAnInstanceThatStillLoads() {
        var context = run(application(DenyList.class)
                .sources(Registering.class)
                .properties(
                        "sync.lifecycle.readiness-timeout=0s",
                        "sync.registry.register=true",
                        "spring.application.name=orders"));
        SyncRegistry registry = context.getBean(SyncRegistry.class);
        assertThat(registry.fetch("orders").all()).hasSize(1);
        assertThat(registry.fetch("orders").available()).isEmpty();

        calls.allowAll();

        eventually().until(() -> !registry.fetch("orders").available().isEmpty());
    }

    @ImportAutoConfiguration(SyncRegistrationAutoConfiguration.class)
    static class Registering {}

    @Test
    void stallTimeoutOfZeroTurnsTheWaitOff() {
        assertThat(readiness(start(DenyList.class, "sync.lifecycle.load-stall-timeout=0s")))
                .isEqualTo(ACCEPTING_TRAFFIC);
    }

    @Test
    @DisplayName("F37: the end of the load does not overwrite the application's own refusal")
    void ownState(CapturedOutput output) {
        var context = start(DenyList.class);
        eventually().untilAsserted(() -> assertThat(output).contains("first load of listener 'deny'"));
        AvailabilityChangeEvent.publish(context, REFUSING_TRAFFIC);

        calls.allowAll();
        eventually().untilAsserted(() -> assertThat(output).contains("no longer waits for first loads"));
        assertThat(readiness(context)).isEqualTo(REFUSING_TRAFFIC);

        assertThat(context.getBean(Probe.class).events).containsExactly(ACCEPTING_TRAFFIC, REFUSING_TRAFFIC);
        AvailabilityChangeEvent.publish(context, ACCEPTING_TRAFFIC);
        assertThat(readiness(context)).isEqualTo(ACCEPTING_TRAFFIC);
    }

    @Test
    void ownAvailabilityBeanFollowsTheEvents() {
        var context = run(application(DenyList.class).sources(ApplicationAvailabilityBean.class));
        eventually().untilAsserted(() -> assertThat(readiness(context)).isEqualTo(REFUSING_TRAFFIC));

        calls.allowAll();

        awaitReady(context);
    }

    @Test
    @DisplayName("F37: a shutdown during the load never makes the application ready")
    void shutdown() {
        backend.hold();
        var context = start(DenyList.class, "sync.timeout=50ms");
        Probe probe = context.getBean(Probe.class);

        context.close();

        assertThat(probe.atDestruction).isEqualTo(REFUSING_TRAFFIC);
        assertThat(probe.events).containsExactly(ACCEPTING_TRAFFIC);
    }

    @Test
    void parentRefusesTrafficUntilItsLoadingChildCloses() {
        backend.hold();
        var parent = start(ForLeader.class, "sync.timeout=50ms");
        var child = run(new SpringApplicationBuilder(App.class, DenyList.class)
                .web(WebApplicationType.NONE)
                .parent(parent));
        assertThat(readiness(parent)).isEqualTo(REFUSING_TRAFFIC);

        child.close();

        assertThat(readiness(parent)).isEqualTo(ACCEPTING_TRAFFIC);
    }

    private ConfigurableApplicationContext start(Class<?> user, String... properties) {
        return run(application(user).properties(properties));
    }

    private SpringApplicationBuilder application(Class<?> user) {
        return withDefaults(user).properties("sync.lifecycle.load-wait=0s");
    }

    private SpringApplicationBuilder withDefaults(Class<?> user) {
        return new SpringApplicationBuilder(App.class, Probe.class, user)
                .web(WebApplicationType.NONE)
                .properties("logging.level.io.distsync.boot.internal.load=info")
                .initializers((GenericApplicationContext context) -> {
                    context.getBeanFactory().registerSingleton("backend", backend);
                    context.getBeanFactory().registerSingleton("calls", calls);
                });
    }

    private ConfigurableApplicationContext run(SpringApplicationBuilder application) {
        ConfigurableApplicationContext context =
                application.bannerMode(Banner.Mode.OFF).run();
        contexts.add(0, context);
        return context;
    }

    private static ApplicationAvailability availability(ConfigurableApplicationContext context) {
        return context.getBean(ApplicationAvailability.class);
    }

    private static ReadinessState readiness(ConfigurableApplicationContext context) {
        return availability(context).getReadinessState();
    }

    private static void awaitReady(ConfigurableApplicationContext context) {
        eventually().untilAsserted(() -> assertThat(readiness(context)).isEqualTo(ACCEPTING_TRAFFIC));
    }

    private static void awaitEvents(ConfigurableApplicationContext context, ReadinessState... expected) {
        eventually()
                .untilAsserted(
                        () -> assertThat(context.getBean(Probe.class).events).containsExactly(expected));
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        ApplicationAvailabilityAutoConfiguration.class,
        SyncAutoConfiguration.class,
        SyncListenerAutoConfiguration.class
    })
    static class App {}

    @ImportAutoConfiguration({DataRedisAutoConfiguration.class, KafkaAutoConfiguration.class})
    static class WithRedis {}

    /** Records the readiness events, and the state during each. */
    static final class Probe implements AutoCloseable {

        final List<ReadinessState> events = new CopyOnWriteArrayList<>();
        final List<ReadinessState> probed = new CopyOnWriteArrayList<>();
        volatile @Nullable ReadinessState atDestruction;
        private final ApplicationAvailability availability;

        Probe(ApplicationAvailability availability) {
            this.availability = availability;
        }

        @EventListener
        void changed(AvailabilityChangeEvent<ReadinessState> event) {
            probed.add(availability.getReadinessState());
            events.add(event.getState());
        }

        @Override
        public void close() {
            atDestruction = availability.getReadinessState();
        }
    }

    /** Blocks each call of a listener until the test allows it. */
    static final class Calls {

        final AtomicInteger finished = new AtomicInteger();
        private final Semaphore allowed = new Semaphore(0);

        void allow(int count) {
            allowed.release(count);
        }

        void allowAll() {
            allow(TOKENS);
        }

        void pass() throws InterruptedException {
            allowed.acquire();
            finished.incrementAndGet();
        }
    }

    @SyncTopic("tokens")
    record Token(String reason) {
        Token() {
            this("");
        }
    }

    record DenyList(Calls calls) {
        @SyncListener(id = "deny")
        void changed(String key, @Nullable Token token) throws InterruptedException {
            calls.pass();
        }
    }

    record EveryState(Calls calls) {
        @SyncListener
        void changed(AppState state) throws InterruptedException {
            calls.pass();
        }
    }

    record LatestState(Calls calls) {
        @SyncListener(delivery = Delivery.LATEST)
        void changed(AppState state) throws InterruptedException {
            calls.pass();
        }
    }

    record ForLeader(SyncListenerRegistry listeners) {
        @EventListener(LeadershipGranted.class)
        void elected() {
            listeners.start("leader");
        }

        @SyncListener(id = "leader", autoStartup = "false")
        void changed(String key, @Nullable Token token) {}
    }

    record LaterChanges(SyncMap<Token> tokens) {
        LaterChanges {
            var unused = tokens.follow(Scope.log(), Version.ABSENT, changes -> {});
        }
    }

    record Handle(DistributedSync<AppState> state) {}

    static class EagerReader {

        final AppState read;

        EagerReader(DistributedSync<AppState> state) {
            read = state.get();
        }
    }

    record ReplicaOfMap(SyncMap<Token> tokens) {
        ReplicaOfMap {
            var unused = tokens.replica();
        }
    }

    record EntryOfMap(SyncMap<Token> tokens) {
        EntryOfMap {
            var unused = tokens.sync("token-1");
        }
    }

    static class ReplicaBean {
        @Bean
        MapReplica<Token> tokens(SyncService service) {
            return service.map(Topic.of(Token.class)).replica();
        }
    }

    @ImportAutoConfiguration(SyncConfigAutoConfiguration.class)
    static class Importing {}

    static class OwnServiceView {

        @Bean
        SyncRegistry registry(SyncService sync) {
            SyncRegistry registry = SyncRegistry.using(sync);
            var unused = registry.instances("orders");
            return registry;
        }
    }

    static class OwnElectionView {

        @Bean
        ElectionView leader(SyncService sync) {
            return SyncElections.using(sync).observe("leader");
        }
    }

    /** Its only event fails when the test allows the call. */
    @ImportAutoConfiguration({SyncElectionAutoConfiguration.class, SyncEventAutoConfiguration.class})
    static class Totals {

        @Bean
        EventStore<Integer> ledger(SyncService sync) {
            var ledger =
                    EventStore.open(sync, "ledger", EventTypes.of(Integer.class).with("amount", Integer.class));
            ledger.append("a", Expected.any(), List.of(1));
            return ledger;
        }

        @Bean
        Projection totals(EventStore<Integer> ledger, Calls calls) {
            MemoryReadModel<Integer, Integer> model = MemoryReadModel.of(() -> 0, (sum, event) -> {
                calls.allowed.acquireUninterruptibly();
                calls.allow(1); // for a retry
                throw new IllegalStateException("a faulty handler");
            });
            return ledger.projection("totals", model, FailurePolicy.STOP, Duration.ZERO);
        }
    }

    static class OwnReplica {

        OwnReplica(SyncService sync) {
            sync.map(Topic.of(Token.class)).replica();
        }
    }

    static class OwnLambda {

        OwnLambda(SyncService sync) {
            sync.map(Topic.of(Token.class)).follow(Scope.keys(Set.of("token-1")), Version.ABSENT, changes -> {});
        }
    }
}
