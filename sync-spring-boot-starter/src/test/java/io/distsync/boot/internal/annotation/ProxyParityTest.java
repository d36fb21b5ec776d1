package io.distsync.boot.internal.annotation;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.EachShard;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncJob;
import io.distsync.boot.SyncLeadership;
import io.distsync.boot.SyncListener;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.SyncLockedGrants;
import io.distsync.boot.SyncShardGroups;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncListenerAutoConfiguration;
import io.distsync.boot.autoconfigure.election.SyncElectionAutoConfiguration;
import io.distsync.boot.autoconfigure.job.SyncJobsAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.boot.autoconfigure.shard.SyncShardsAutoConfiguration;
import io.distsync.lock.LockNotAcquiredException;
import io.distsync.lock.SyncLocks;
import io.distsync.shard.ShardGroup;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.SlowTest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.h2.Driver;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.config.AopConfigUtils;
import org.springframework.aop.framework.AopContext;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.framework.ProxyFactoryBean;
import org.springframework.aop.framework.autoproxy.BeanNameAutoProxyCreator;
import org.springframework.aop.framework.autoproxy.target.AbstractBeanFactoryBasedTargetSourceCreator;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.aop.target.LazyInitTargetSource;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanDefinitionHolder;
import org.springframework.beans.factory.config.RuntimeBeanReference;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.SimpleDriverDataSource;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.BeanFactoryTransactionAttributeSourceAdvisor;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/**
 * Compares each method annotation with {@code @Transactional}, alone and together with it. Its size is that of the ways in which Spring
 * creates, proxies and injects a bean.
 */
@SlowTest
class ProxyParityTest {

    private static final int SHARDS = 2;

    /** The effects that the body of each class must observe. */
    private static final Map<Class<? extends Worker>, String> EFFECTS = Map.of(
            InTransaction.class, "transaction",
            Locked.class, "lock",
            LockedInTransaction.class, "lock transaction",
            Leading.class, "term",
            LeadingInTransaction.class, "term transaction",
            Sharded.class, "shard",
            ShardedInTransaction.class, "shard transaction",
            Everything.class, "lock term shard transaction");

    /** The same for the classes that the starter calls. */
    private static final Map<Class<? extends Worker>, String> BACKGROUND_EFFECTS = Map.of(
            Job.class, "",
            LockedJobInTransaction.class, "lock transaction",
            Listening.class, "",
            LockedListeningInTransaction.class, "lock transaction");

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(
                    AopAutoConfiguration.class,
                    SyncAutoConfiguration.class,
                    SyncLockAutoConfiguration.class,
                    SyncElectionAutoConfiguration.class,
                    SyncShardsAutoConfiguration.class,
                    SyncJobsAutoConfiguration.class,
                    SyncListenerAutoConfiguration.class))
            .withAllowCircularReferences(true)
            .withPropertyValues("sync.shards.groups.parts.count=" + SHARDS, "sync.shards.settle-time=0s")
            .withUserConfiguration(Transactions.class, Observer.class);

    enum Creation {
        SINGLETON,
        LAZY,
        PROTOTYPE,
        SCOPED_PROXY,
        FACTORY_BEAN,
        PROXIED_BY_HAND,
        SELF_LOOKUP,
        CYCLE,
        LAZY_CYCLE
    }

    enum Proxies {
        PLAIN,
        FROZEN,
        OPAQUE,
        EXPOSED,
        SECOND_CREATOR_BEFORE,
        SECOND_CREATOR_AFTER,
        LAZY_TARGET
    }

    static Stream<Arguments> ways() {
        List<Arguments> ways = new ArrayList<>();
        for (boolean byClass : List.of(true, false)) {
            for (Creation creation : Creation.values()) {
                for (Proxies proxies : Proxies.values()) {
                    // Spring itself refuses a cycle through the proxies of two creators.
                    boolean isCycle =
                            creation == Creation.CYCLE && !proxies.name().startsWith("SECOND_CREATOR");
                    if (proxies == Proxies.PLAIN || creation == Creation.SINGLETON || isCycle) {
                        ways.add(Arguments.of(creation, proxies, byClass));
                    }
                }
            }
        }
        return ways.stream();
    }

    @ParameterizedTest(name = "{0}, {1}, by class: {2}")
    @MethodSource("ways")
    @FullBuildTest
    void annotationsWorkWhereTransactionalWorks(Creation creation, Proxies proxies, boolean byClass) {
        runner.withPropertyValues("spring.aop.proxy-target-class=" + byClass)
                .withInitializer(context -> {
                    var beans = (DefaultListableBeanFactory) context.getBeanFactory();
                    configure(proxies, beans);
                    EFFECTS.keySet().forEach(type -> define(type, creation, beans));
                    BACKGROUND_EFFECTS.keySet().forEach(type -> define(type, creation, beans));
                })
                .run(context -> {
                    awaitShards(context);
                    assertCalls(context, InTransaction.class, proxies);
                    EFFECTS.keySet().forEach(type -> assertCalls(context, type, proxies));

                    context.getBean(SyncService.class).send(Topic.of("orders", String.class), "first");
                    BACKGROUND_EFFECTS.forEach((type, effects) -> assertFirstCall(context, type, effects));
                });
    }

    @Test
    void beanThatInjectsItselfRespectsAHeldLockAndKeepsItsTransactions() {
        runner.withBean(SelfInjected.class).run(context -> {
            SelfInjected bean = context.getBean(SelfInjected.class);
            try (SyncLocks other = SyncLocks.using(context.getBean(SyncService.class))) {
                assertThat(other.tryLock("self", BOUND)).isPresent();

                assertThatThrownBy(bean.self()::run).isInstanceOf(LockNotAcquiredException.class);
            }
            bean.save();
            assertFirstCall(context, SelfInjected.class, "transaction");
        });
    }

    /** The post-processors of these annotations ignore early references. */
    @ParameterizedTest
    @EnumSource(names = {"SELF_LOOKUP", "CYCLE"})
    void scheduledAndAsynchronousCallsInACyclePassAllAdvice(Creation creation) {
        runner.withUserConfiguration(Threads.class)
                .withInitializer(context -> Stream.of(Timed.class, Asynchronous.class)
                        .forEach(type -> define(type, creation, (DefaultListableBeanFactory) context.getBeanFactory())))
                .run(context -> {
                    assertThat(context.getBean(Asynchronous.class).thread())
                            .succeedsWithin(BOUND)
                            .isNotSameAs(Thread.currentThread());

                    assertFirstCall(context, Asynchronous.class, "lock transaction");
                    assertFirstCall(context, Timed.class, "lock transaction");
                });
    }

    @Test
    void objectsThatAreNoBeansReceiveTheAdvice() {
        runner.run(context -> {
            awaitShards(context);
            EFFECTS.forEach((type, effects) -> {
                context.getAutowireCapableBeanFactory().createBean(type).run();

                assertFirstCall(context, type, effects);
            });
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void proxyOfAnotherBeanDoesNotRepeatTheAdvice(boolean byClass) {
        runner.withPropertyValues("spring.aop.proxy-target-class=" + byClass)
                .withBean("target", Everything.class)
                .withBean(
                        "proxy",
                        ProxyFactoryBean.class,
                        ProxyFactoryBean::new,
                        bean -> bean.getPropertyValues()
                                .add("target", new RuntimeBeanReference("target"))
                                .add("interfaces", Work.class))
                .run(context -> {
                    awaitShards(context);

                    context.getBean("proxy", Work.class).run();

                    assertThat(context.getBean(Observer.class).callsOf(Everything.class))
                            .isEqualTo(Collections.nCopies(SHARDS, EFFECTS.get(Everything.class)));
                });
    }

    private static void awaitShards(ApplicationContext context) {
        ShardGroup group = context.getBean(SyncShardGroups.class).group("parts");
        eventually().until(() -> group.owned().size() == SHARDS);
    }

    /** Calls the bean through each reference that the application can obtain. */
    private static void assertCalls(ApplicationContext context, Class<?> type, Proxies proxies) {
        String name = type.getSimpleName();
        Work bean = context.getBean(name, Work.class);
        List<Runnable> references = new ArrayList<>(List.of(
                bean::run,
                bean.self()::run,
                context.getBean("userOf" + name, User.class).work()::run));
        if (proxies == Proxies.EXPOSED) {
            references.add(bean::runOnCurrentProxy);
        }
        String effects = Objects.requireNonNull(EFFECTS.get(type));
        List<String> calls = context.getBean(Observer.class).callsOf(type);
        for (Runnable reference : references) {
            calls.clear();
            reference.run();
            assertThat(calls).as(name).isEqualTo(Collections.nCopies(effects.contains("shard") ? SHARDS : 1, effects));
        }
    }

    private static void assertFirstCall(ApplicationContext context, Class<?> type, String effects) {
        List<String> calls = context.getBean(Observer.class).callsOf(type);
        eventually().alias(type.getSimpleName()).until(() -> !calls.isEmpty());
        assertThat(calls.get(0)).as(type.getSimpleName()).isEqualTo(effects);
    }

    private static void define(Class<? extends Worker> type, Creation creation, DefaultListableBeanFactory beans) {
        String name = type.getSimpleName();
        RootBeanDefinition bean = new RootBeanDefinition(type);
        bean.setLazyInit(creation == Creation.LAZY || creation == Creation.LAZY_CYCLE);
        switch (creation) {
            case SINGLETON, LAZY -> {}
            case PROTOTYPE, SCOPED_PROXY -> bean.setScope(BeanDefinition.SCOPE_PROTOTYPE);
            case FACTORY_BEAN -> bean = new RootBeanDefinition(Factory.class, () -> new Factory(type, beans));
            case PROXIED_BY_HAND ->
                bean = new RootBeanDefinition(Work.class, () -> {
                    ProxyFactory proxy = new ProxyFactory(new Factory(type, beans).getObject());
                    proxy.addAdvisor(beans.getBean(BeanFactoryTransactionAttributeSourceAdvisor.class));
                    return (Work) proxy.getProxy();
                });
            case SELF_LOOKUP -> bean.setInitMethodName("self");
            case CYCLE, LAZY_CYCLE -> bean.getPropertyValues().add("user", new RuntimeBeanReference("userOf" + name));
        }
        beans.registerBeanDefinition(
                name,
                creation == Creation.SCOPED_PROXY
                        ? ScopedProxyUtils.createScopedProxy(new BeanDefinitionHolder(bean, name), beans, false)
                                .getBeanDefinition()
                        : bean);
        beans.registerBeanDefinition(
                "userOf" + name,
                BeanDefinitionBuilder.rootBeanDefinition(User.class)
                        .addConstructorArgReference(name)
                        .setLazyInit(true)
                        .getBeanDefinition());
    }

    private static void configure(Proxies proxies, DefaultListableBeanFactory beans) {
        AopConfigUtils.registerAutoProxyCreatorIfNecessary(beans);
        var creator = beans.getBeanDefinition(AopConfigUtils.AUTO_PROXY_CREATOR_BEAN_NAME)
                .getPropertyValues();
        switch (proxies) {
            case PLAIN -> {}
            case FROZEN -> creator.add("frozen", true);
            case OPAQUE -> creator.add("opaque", true);
            case EXPOSED -> AopConfigUtils.forceAutoProxyCreatorToExposeProxy(beans);
            case SECOND_CREATOR_BEFORE, SECOND_CREATOR_AFTER ->
                beans.registerBeanDefinition(
                        "secondCreator",
                        BeanDefinitionBuilder.rootBeanDefinition(BeanNameAutoProxyCreator.class)
                                .addPropertyValue(
                                        "beanNames", List.of("In*", "Le*", "Lo*", "Li*", "Sh*", "Job", "Everything"))
                                .addPropertyValue(
                                        "order",
                                        proxies == Proxies.SECOND_CREATOR_BEFORE ? 0 : Ordered.LOWEST_PRECEDENCE)
                                .getBeanDefinition());
            case LAZY_TARGET -> {
                LazyTargets targets = new LazyTargets();
                targets.setBeanFactory(beans);
                creator.add("customTargetSourceCreators", targets);
            }
        }
    }

    static class LazyTargets extends AbstractBeanFactoryBasedTargetSourceCreator {
        @Override
        protected @Nullable LazyInitTargetSource createBeanFactoryBasedTargetSource(Class<?> type, String name) {
            return Worker.class.isAssignableFrom(type) ? new LazyInitTargetSource() : null;
        }
    }

    @EnableTransactionManagement
    static class Transactions {
        @Bean
        DataSourceTransactionManager transactionManager() {
            return new DataSourceTransactionManager(new SimpleDriverDataSource(new Driver(), "jdbc:h2:mem:"));
        }
    }

    @EnableAsync
    @EnableScheduling
    static class Threads {}

    record User(Work work) {}

    record Factory(Class<? extends Worker> type, DefaultListableBeanFactory beans) implements FactoryBean<Worker> {
        @Override
        public Worker getObject() {
            Worker worker = BeanUtils.instantiateClass(type);
            beans.autowireBean(worker);
            return worker;
        }

        @Override
        public Class<?> getObjectType() {
            return type;
        }
    }

    /** Records the advice that is in effect in each call of a body. */
    static class Observer {
        private final Map<Class<?>, List<String>> calls = new ConcurrentHashMap<>();
        private final Map<String, Supplier<?>> probes = new LinkedHashMap<>();

        Observer(SyncLockedGrants grants, SyncLeadership leadership, SyncShardGroups groups) {
            probes.put("lock", grants::current);
            probes.put("term", leadership::current);
            probes.put("shard", groups::current);
            probes.put("transaction", TransactionAspectSupport::currentTransactionStatus);
        }

        List<String> callsOf(Class<?> type) {
            return calls.computeIfAbsent(type, absent -> new CopyOnWriteArrayList<>());
        }

        void observe(Class<?> type) {
            callsOf(type)
                    .add(probes.entrySet().stream()
                            .filter(probe -> catchThrowable(probe.getValue()::get) == null)
                            .map(Map.Entry::getKey)
                            .collect(Collectors.joining(" ")));
        }
    }

    public interface Work {
        void run();

        void changed(String order);

        Work self();

        void runOnCurrentProxy();
    }

    public static class Worker implements Work {
        @Autowired
        private ApplicationContext context;

        private @Nullable Work self;

        public void setUser(User user) {
            self = user.work();
        }

        @Override
        public void run() {
            context.getBean(Observer.class).observe(getClass());
        }

        @Override
        public void changed(String order) {}

        @Override
        public Work self() {
            if (self == null) {
                self = context.getBean(getClass().getSimpleName(), Work.class);
            }
            return self;
        }

        @Override
        public void runOnCurrentProxy() {
            ((Work) AopContext.currentProxy()).run();
        }
    }

    static class InTransaction extends Worker {
        @Override
        @Transactional
        public void run() {
            super.run();
        }
    }

    static class Locked extends Worker {
        @Override
        @SyncLocked("lock")
        public void run() {
            super.run();
        }
    }

    static class LockedInTransaction extends Worker {
        @Override
        @SyncLocked("lock")
        @Transactional
        public void run() {
            super.run();
        }
    }

    static class Leading extends Worker {
        @Override
        @LeaderOnly("election")
        public void run() {
            super.run();
        }
    }

    static class LeadingInTransaction extends Worker {
        @Override
        @LeaderOnly("election")
        @Transactional
        public void run() {
            super.run();
        }
    }

    static class Sharded extends Worker {
        @Override
        @EachShard("parts")
        public void run() {
            super.run();
        }
    }

    static class ShardedInTransaction extends Worker {
        @Override
        @EachShard("parts")
        @Transactional
        public void run() {
            super.run();
        }
    }

    static class Everything extends Worker {
        @Override
        @EachShard("parts")
        @LeaderOnly("election")
        @SyncLocked("lock")
        @Transactional
        public void run() {
            super.run();
        }
    }

    static class Job extends Worker {
        @Override
        @SyncJob(name = "plain", fixedRateString = "1h")
        public void run() {
            super.run();
        }
    }

    static class LockedJobInTransaction extends Worker {
        @Override
        @SyncJob(name = "advised", fixedRateString = "1h")
        @SyncLocked("job")
        @Transactional
        public void run() {
            super.run();
        }
    }

    static class Listening extends Worker {
        @Override
        @SyncListener(topic = "orders")
        public void changed(String order) {
            super.run();
        }
    }

    static class LockedListeningInTransaction extends Worker {
        @Override
        @SyncListener(topic = "orders")
        @SyncLocked("listener")
        @Transactional
        public void changed(String order) {
            super.run();
        }
    }

    static class Timed extends Worker {
        @Override
        @Scheduled(fixedRateString = "1h")
        @SyncLocked("timed")
        @Transactional
        public void run() {
            super.run();
        }
    }

    static class Asynchronous extends Worker {
        @Async
        @SyncLocked("async")
        @Transactional
        public CompletableFuture<Thread> thread() {
            run();
            return CompletableFuture.completedFuture(Thread.currentThread());
        }
    }

    static class SelfInjected extends Worker {
        @Autowired
        private SelfInjected injected;

        @Override
        public Work self() {
            return injected;
        }

        @Override
        @SyncLocked(value = "self", waitFor = "0s")
        public void run() {}

        @Transactional
        public void save() {
            super.run();
        }
    }
}
