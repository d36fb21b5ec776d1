package io.distsync.boot.autoconfigure.election;

import io.distsync.SyncService;
import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncLeadership;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.internal.annotation.AnnotationPostProcessor;
import io.distsync.boot.internal.annotation.AnnotationSupport;
import io.distsync.boot.internal.annotation.MethodAdvice;
import io.distsync.boot.internal.election.LeaderInterceptor;
import io.distsync.boot.internal.election.LeaderMethod;
import io.distsync.boot.internal.election.Leaderships;
import io.distsync.boot.internal.method.AnnotatedMethods;
import io.distsync.boot.internal.method.AnnotationCheck;
import io.distsync.boot.internal.method.InterceptedMethod;
import io.distsync.boot.internal.method.MissedCalls;
import io.distsync.election.SyncElections;
import java.util.function.Supplier;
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
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;

/** Auto-configuration for {@link LeaderOnly} methods. */
@AutoConfiguration(after = SyncAutoConfiguration.class)
@ConditionalOnBean(SyncElections.class)
@Import({AnnotationPostProcessor.class, MissedCalls.class})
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
            ObjectProvider<SyncElections> elections,
            SyncService service,
            ObjectProvider<ActiveService> active,
            ApplicationEventPublisher events,
            HierarchicalBeanFactory beans) {
        BeanFactory parent = beans.getParentBeanFactory();
        return new Leaderships(
                methods,
                elections::getObject,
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
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    @Lazy
    static AnnotationSupport syncLeaderSupport(
            AnnotatedMethods<LeaderOnly, LeaderMethod> methods,
            ObjectProvider<SyncElections> elections,
            ConfigurableBeanFactory beans) {
        Supplier<LeaderInterceptor> interceptor = () -> {
            SyncElections unused = elections.getObject(); // The first call then finds this bean.
            return new LeaderInterceptor(methods, beans.getBean(Leaderships.class), beans.getBean(MissedCalls.class));
        };
        return new MethodAdvice<>(methods, interceptor, beans);
    }
}
