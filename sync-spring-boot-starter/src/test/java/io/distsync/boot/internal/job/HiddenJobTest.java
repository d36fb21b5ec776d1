package io.distsync.boot.internal.job;

import static io.distsync.boot.internal.job.JobApplications.jobs;
import static io.distsync.boot.internal.job.JobApplications.outcomes;
import static io.distsync.job.JobOutcome.SUCCEEDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.SyncJob;
import io.distsync.job.JobStatus;
import io.distsync.testsupport.tier.SlowTest;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Scope;

/** Jobs that the declared type of a lazy bean does not show. */
@SlowTest
class HiddenJobTest {

    @AutoClose
    private final JobApplications applications = new JobApplications();

    static class Hidden implements Runnable {

        @Override
        @SyncJob(name = "job", fixedRateString = "${rate:1h}")
        public void run() {}
    }

    static class Singleton {

        @Bean
        Runnable hidden() {
            return new Hidden();
        }
    }

    static class Prototype {

        @Bean
        @Scope("prototype")
        Runnable hidden() {
            return new Hidden();
        }
    }

    static class Dependent {

        Dependent(Runnable hidden) {}

        @SyncJob(name = "dependent", fixedRateString = "1h")
        void run() {}
    }

    private ApplicationContext startLazily(String rate, Class<?>... beans) {
        return applications.start(
                context -> {
                    context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
                    context.register(beans);
                },
                "rate=" + rate);
    }

    @ParameterizedTest
    @ValueSource(classes = {Singleton.class, Prototype.class})
    void jobIsScheduledOnceWhenItsBeanIsCreated(Class<?> beans) {
        var context = startLazily("1h", beans);

        context.getBean("hidden");
        context.getBean("hidden");

        assertThat(outcomes(context)).containsExactly(SUCCEEDED);
    }

    @Test
    void jobOfABeanThatTheScanCreatesIsScheduled() {
        var context = applications.start(it -> {
            it.registerBean("hidden", Runnable.class, Hidden::new, bean -> bean.setLazyInit(true));
            it.registerBean(Dependent.class, bean -> bean.setLazyInit(true));
        });
        jobs(context).whenIdle().join();

        assertThat(jobs(context).status()).extracting(JobStatus::name).containsExactly("dependent", "job");
    }

    @Test
    void invalidJobFailsEachCreationOfItsBean() {
        var context = startLazily("soon", Singleton.class);

        assertThatThrownBy(() -> context.getBean("hidden")).hasMessageContaining("has fixedRate");
        assertThatThrownBy(() -> context.getBean("hidden")).hasMessageContaining("has fixedRate");
    }

    @Test
    void jobOfAnObjectThatIsNoBeanIsRefused() {
        var context = startLazily("1h", Singleton.class);

        assertThatThrownBy(() -> context.getAutowireCapableBeanFactory().createBean(Hidden.class))
                .hasMessageContainingAll("Hidden.run()", "is not scheduled");
    }
}
