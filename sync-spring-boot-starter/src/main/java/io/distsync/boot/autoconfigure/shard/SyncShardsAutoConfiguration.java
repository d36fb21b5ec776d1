package io.distsync.boot.autoconfigure.shard;

import io.distsync.admin.ResourceKind;
import io.distsync.boot.EachShard;
import io.distsync.boot.SyncOwnRegistration;
import io.distsync.boot.SyncShardGroups;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.internal.ProcessName;
import io.distsync.boot.internal.annotation.AnnotationPostProcessor;
import io.distsync.boot.internal.annotation.AnnotationSupport;
import io.distsync.boot.internal.annotation.MethodAdvice;
import io.distsync.boot.internal.method.AnnotatedMethods;
import io.distsync.boot.internal.method.AnnotationCheck;
import io.distsync.boot.internal.method.BeanMethods;
import io.distsync.boot.internal.method.InterceptedMethod;
import io.distsync.boot.internal.method.MissedCalls;
import io.distsync.boot.internal.method.Ownership;
import io.distsync.boot.internal.shard.ManagedGroups;
import io.distsync.boot.internal.shard.ShardMeterBinder;
import io.distsync.boot.internal.shard.ShardMethod;
import io.distsync.boot.internal.shard.ShardSection;
import io.distsync.boot.internal.shard.SyncShardsProperties;
import io.distsync.shard.SyncShards;
import io.distsync.time.TimeSource;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aot.hint.annotation.RegisterReflectionForBinding;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/** Auto-configuration for {@link SyncShards}, the configured groups and {@link EachShard} methods. */
@AutoConfiguration(after = SyncAutoConfiguration.class)
@ConditionalOnBean(ActiveService.class)
@EnableConfigurationProperties(SyncShardsProperties.class)
@Import({AnnotationPostProcessor.class, MissedCalls.class})
public final class SyncShardsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    SyncShards syncShards(
            ActiveService active,
            SyncShardsProperties properties,
            TimeSource time,
            Environment environment,
            ObjectProvider<SyncOwnRegistration> registration) {
        return SyncShards.builder(active.service())
                .defaults(properties.options())
                .owner(() -> owner(registration.getIfUnique(), environment))
                .time(time)
                .build();
    }

    /** Prefers the id in the registry, because routing compares it with the name of the owner. */
    private static String owner(@Nullable SyncOwnRegistration registration, Environment environment) {
        String fallback = environment.getProperty("sync.registry.id", ProcessName.of(environment));
        try {
            return registration == null
                    ? fallback
                    : registration.current().instance().id();
        } catch (IllegalStateException notRegisteredYet) {
            return fallback;
        }
    }

    /** A child context shares the groups of its parent, because two members would divide the process's shards. */
    @Bean
    @ConditionalOnMissingBean
    ManagedGroups syncManagedShardGroups(
            ObjectProvider<SyncShards> shards, SyncShardsProperties properties, BeanFactory beans) {
        return new ManagedGroups(shards, properties, beans);
    }

    @Bean
    @ConditionalOnMissingBean
    SyncShardGroups syncShardGroups(ManagedGroups groups) {
        return new ManagedGroups.View(groups);
    }

    @Bean
    @RegisterReflectionForBinding(ShardSection.GroupDescriptor.class)
    ShardSection syncShardSection(ObjectProvider<SyncShards> shards) {
        return new ShardSection(shards);
    }

    @Bean
    @Lazy
    ResourceKind syncShardInventory(ActiveService active, ObjectProvider<SyncShards> shards) {
        return shards.getIfUnique(() -> SyncShards.using(active.service())).inventory();
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotationCheck<EachShard> syncShardCheck(Environment environment) {
        return AnnotationCheck.of(
                EachShard.class,
                candidate -> ShardMethod.of(
                        InterceptedMethod.of(EachShard.class, candidate.method(), candidate.beanType()),
                        candidate.resolve(candidate.annotation().value()),
                        Binder.get(environment).bindOrCreate("sync.shards", SyncShardsProperties.class)));
    }

    @Bean
    Ownership.Source syncShardOwnership(AnnotatedMethods<EachShard, ShardMethod> methods, ManagedGroups groups) {
        return (method, beanType) -> methods.find(method, beanType).map(found -> groups.get(found.group()));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotatedMethods<EachShard, ShardMethod> syncShardMethods(ConfigurableBeanFactory beans) {
        return new AnnotatedMethods<>(
                EachShard.class,
                (described, method, annotation) -> ShardMethod.of(
                        described,
                        String.valueOf(beans.resolveEmbeddedValue(annotation.value())),
                        beans.getBean(SyncShardsProperties.class)));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @Lazy
    static AnnotationSupport syncShardSupport(
            AnnotatedMethods<EachShard, ShardMethod> methods, ConfigurableBeanFactory beans) {
        return new MethodAdvice<>(
                methods,
                () -> interceptor(methods, beans.getBean(ManagedGroups.class), beans.getBean(MissedCalls.class)),
                beans);
    }

    private static MethodInterceptor interceptor(
            AnnotatedMethods<EachShard, ShardMethod> methods, ManagedGroups groups, MissedCalls missedCalls) {
        return call -> {
            Class<?> beanType = BeanMethods.classOf(BeanMethods.beanOf(call));
            String group = methods.of(call.getMethod(), beanType).group();
            return missedCalls.invoke((ProxyMethodInvocation) call, groups.shardsOf(group));
        };
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    @ConditionalOnBean(ActiveService.class)
    static class MetersConfiguration {

        @Bean
        ShardMeterBinder syncShardMeters(ManagedGroups groups) {
            return new ShardMeterBinder(groups);
        }
    }
}
