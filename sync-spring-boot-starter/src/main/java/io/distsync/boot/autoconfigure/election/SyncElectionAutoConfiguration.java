package io.distsync.boot.autoconfigure.election;

import io.distsync.SyncService;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncLeadership;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.method.AnnotatedMethodPostProcessor;
import io.distsync.boot.autoconfigure.method.AnnotatedMethods;
import io.distsync.boot.autoconfigure.method.InterceptedMethod;
import io.distsync.boot.internal.method.AnnotationCheck;
import io.distsync.boot.internal.method.MissedCalls;
import io.distsync.election.SyncElections;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.HierarchicalBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/** Auto-configuration for {@link LeaderOnly} methods. */
@AutoConfiguration(after = SyncAutoConfiguration.class)
@ConditionalOnBean(SyncElections.class)
@Import(MissedCalls.class)
public final class SyncElectionAutoConfiguration {

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotatedMethods<LeaderOnly, LeaderMethod> syncLeaderMethods(ConfigurableBeanFactory beans) {
        return new AnnotatedMethods<>(
                LeaderOnly.class,
                (described, method, annotation) -> LeaderMethod.of(
                        described, method, annotation, text -> String.valueOf(beans.resolveEmbeddedValue(text))));
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotationCheck<LeaderOnly> syncLeaderCheck() {
        return AnnotationCheck.of(
                LeaderOnly.class,
                candidate -> LeaderMethod.of(
                        InterceptedMethod.of(LeaderOnly.class, candidate.method(), candidate.beanType()),
                        candidate.method(),
                        candidate.annotation(),
                        candidate::resolve));
    }

    @Bean
    Leaderships syncLeaderships(
            AnnotatedMethods<LeaderOnly, LeaderMethod> methods,
            SyncElections elections,
            SyncService service,
            ObjectProvider<ActiveService> active,
            ApplicationEventPublisher events,
            HierarchicalBeanFactory beans) {
        BeanFactory parent = beans.getParentBeanFactory();
        return new Leaderships(
                methods,
                elections,
                ActiveService.of(active, service).timeout(),
                events,
                parent == null
                        ? null
                        : parent.getBeanProvider(Leaderships.class).getIfUnique());
    }

    @Bean
    SyncLeadership syncLeadership(Leaderships leaderships) {
        return new Leaderships.View(leaderships);
    }

    @Bean
    LeaderInterceptor syncLeaderInterceptor(
            AnnotatedMethods<LeaderOnly, LeaderMethod> methods, Leaderships leaderships, MissedCalls missedCalls) {
        return new LeaderInterceptor(methods, leaderships, missedCalls);
    }

    /**
     * Adds the leadership check outside the lock advice. Post-processors are created before other beans, so the
     * interceptor is looked up lazily.
     */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static AnnotatedMethodPostProcessor syncLeaderPostProcessor(
            AnnotatedMethods<LeaderOnly, LeaderMethod> methods,
            ObjectProvider<LeaderInterceptor> interceptor,
            Environment environment) {
        return new AnnotatedMethodPostProcessor(
                methods,
                call -> interceptor.getObject().invoke(call),
                AnnotatedMethodPostProcessor.LOCKS + 1,
                environment);
    }
}
