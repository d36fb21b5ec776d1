package io.distsync.boot.autoconfigure.job;

import io.distsync.admin.ResourceKind;
import io.distsync.boot.SyncJob;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.internal.JobsCustomizer;
import io.distsync.boot.internal.ProcessName;
import io.distsync.boot.internal.Readiness;
import io.distsync.boot.internal.ShutdownTimes;
import io.distsync.boot.internal.annotation.AnnotationPostProcessor;
import io.distsync.boot.internal.job.CompositeJobMetrics;
import io.distsync.boot.internal.job.CreatedJobs;
import io.distsync.boot.internal.job.DeclaredJobs;
import io.distsync.boot.internal.job.JobAttributes;
import io.distsync.boot.internal.job.JobCheck;
import io.distsync.boot.internal.job.JobLifecycle;
import io.distsync.boot.internal.job.JobScanner;
import io.distsync.boot.internal.job.JobSchedulers;
import io.distsync.boot.internal.job.NamespaceCheck;
import io.distsync.boot.internal.job.SyncJobsProperties;
import io.distsync.job.JobMetrics;
import io.distsync.job.SyncJobs;
import io.distsync.time.TimeSource;
import java.time.Duration;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/** Auto-configuration for {@link SyncJobs} and {@link SyncJob} methods. */
@AutoConfiguration(after = SyncAutoConfiguration.class)
@ConditionalOnBean(ActiveService.class)
@EnableConfigurationProperties(SyncJobsProperties.class)
@Import(AnnotationPostProcessor.class)
public final class SyncJobsAutoConfiguration {

    /** Each context has its own jobs, because they start and stop with its beans. */
    @Bean
    @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
    SyncJobs syncJobs(
            ActiveService active,
            SyncJobsProperties properties,
            TimeSource time,
            Environment environment,
            ShutdownTimes shutdown,
            NamespaceCheck namespaceCheck,
            ObjectProvider<JobMetrics> metrics,
            ObjectProvider<JobsCustomizer> customizers) {
        Duration phaseTimeout = Binder.get(environment)
                .bind("spring.lifecycle.timeout-per-shutdown-phase", Duration.class)
                .orElseGet(() -> Duration.ofSeconds(30));
        SyncJobs.Builder builder = SyncJobs.builder(active.service())
                .node(ProcessName.of(environment))
                .concurrency(properties.concurrency())
                .stopTimeout(shutdown.limit(properties.stopTimeoutWithin(phaseTimeout)))
                .maxClockSkew(properties.maxClockSkew())
                .time(time)
                .metrics(new CompositeJobMetrics(metrics.orderedStream().toList()))
                .stopped();
        if (properties.namespace() != null) {
            builder.namespace(properties.namespace());
        }
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        SyncJobs jobs = builder.build();
        if (properties.namespace() == null
                && properties.enabled()
                && JobAttributes.Defaults.of(properties, active).clustered()) {
            namespaceCheck.watch(jobs, active.service(), properties.lease());
        }
        return jobs;
    }

    /** The parameter makes the check close before the service. */
    @Bean
    NamespaceCheck syncJobNamespaceCheck(ApplicationContext context, ActiveService active) {
        return new NamespaceCheck(context);
    }

    @Bean
    @Lazy
    ResourceKind syncJobInventory(SyncJobs syncJobs) {
        return syncJobs.inventory();
    }

    @Bean
    JobLifecycle syncJobLifecycle(
            SyncJobs syncJobs, SyncJobsProperties properties, ApplicationContext context, Readiness readiness) {
        return new JobLifecycle(syncJobs, context, readiness, properties.enabled());
    }

    @Bean
    JobSchedulers syncJobSchedulers(ConfigurableListableBeanFactory beans) {
        return new JobSchedulers(beans);
    }

    @Bean
    DeclaredJobs syncDeclaredJobs(
            ConfigurableListableBeanFactory beans,
            SyncJobs syncJobs,
            SyncJobsProperties properties,
            ActiveService active,
            JobSchedulers schedulers,
            JobCheck check) {
        DeclaredJobs declared =
                new DeclaredJobs(beans, syncJobs, schedulers, JobAttributes.Defaults.of(properties, active));
        check.onRefresh(declared::refresh);
        return declared;
    }

    @Bean
    JobScanner syncJobScanner(ConfigurableListableBeanFactory beans, DeclaredJobs declared, CreatedJobs created) {
        return new JobScanner(beans, declared, created);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static JobCheck syncJobCheck(ConfigurableListableBeanFactory beans, Environment environment) {
        return new JobCheck(beans, environment);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static CreatedJobs syncJobSupport() {
        return new CreatedJobs();
    }
}
