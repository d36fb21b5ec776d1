package io.distsync.boot.internal.job;

import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.job.SyncJobsAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.boot.autoconfigure.observation.SyncObservationAutoConfiguration;
import io.distsync.boot.autoconfigure.shard.SyncShardsAutoConfiguration;
import io.distsync.boot.internal.JobsCustomizer;
import io.distsync.internal.recipe.ManualClock;
import io.distsync.job.JobOutcome;
import io.distsync.job.JobRecord;
import io.distsync.job.SyncJobs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;

/** Applications with jobs that share one store in memory and one manual clock. */
final class JobApplications implements AutoCloseable {

    static final Instant START = Instant.parse("2030-01-01T00:00:00Z");

    final AtomicInteger calls = new AtomicInteger();
    private final LocalSyncBackend backend = LocalSyncBackend.create();
    private final List<AnnotationConfigApplicationContext> contexts = new ArrayList<>();
    private volatile Instant now = START;

    @ImportAutoConfiguration({
        SyncAutoConfiguration.class,
        SyncLockAutoConfiguration.class,
        SyncShardsAutoConfiguration.class,
        SyncObservationAutoConfiguration.class,
        SyncJobsAutoConfiguration.class
    })
    static class Starter {}

    AnnotationConfigApplicationContext start(Class<?> beans, String... properties) {
        return start(context -> context.register(beans), properties);
    }

    AnnotationConfigApplicationContext start(Consumer<AnnotationConfigApplicationContext> setUp, String... properties) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        TestPropertyValues.of(properties).applyTo(context);
        context.getBeanFactory().registerSingleton("backend", backend);
        context.registerBean(JobsCustomizer.class, () -> builder -> builder.clock(new Clock()));
        setUp.accept(context);
        context.register(Starter.class);
        context.refresh();
        contexts.add(context);
        return context;
    }

    /** Starts an application whose beans with jobs have the given advice outside all other advice. */
    AnnotationConfigApplicationContext start(Class<?> beans, MethodInterceptor advice, String... properties) {
        return start(
                context -> {
                    context.register(beans);
                    context.registerBean(BeanPostProcessor.class, () -> new BeanPostProcessor() {
                        @Override
                        public Object postProcessAfterInitialization(Object bean, String name) {
                            if (bean instanceof Advised proxy) {
                                proxy.addAdvice(0, advice);
                            } else if (beans.isInstance(bean)) {
                                ProxyFactory factory = new ProxyFactory(bean);
                                factory.addAdvice(advice);
                                return factory.getProxy();
                            }
                            return bean;
                        }
                    });
                },
                properties);
    }

    /** Starts an application that counts the calls of its proxies when they have ended. */
    AnnotationConfigApplicationContext startCounting(Class<?> beans, String... properties) {
        return start(
                beans,
                call -> {
                    try {
                        return call.proceed();
                    } finally {
                        calls.incrementAndGet();
                    }
                },
                properties);
    }

    /** Moves the clock, and returns a future that completes when the jobs of the application are idle. */
    CompletableFuture<Void> advance(ApplicationContext context, Duration time) {
        now = now.plus(time);
        return jobs(context).whenIdle();
    }

    static SyncJobs jobs(ApplicationContext context) {
        return context.getBean(SyncJobs.class);
    }

    /** Waits until the jobs are idle, and returns the history of the job named {@code job}, newest item first. */
    static List<JobRecord> history(ApplicationContext context) {
        jobs(context).whenIdle().join();
        return jobs(context).history("job");
    }

    static List<JobOutcome> outcomes(ApplicationContext context) {
        return history(context).stream().map(JobRecord::outcome).toList();
    }

    static JobRecord trigger(ApplicationContext context) {
        jobs(context).trigger("job");
        return history(context).get(0);
    }

    @Override
    public void close() {
        contexts.forEach(AnnotationConfigApplicationContext::close);
        backend.close();
    }

    private final class Clock implements ManualClock {

        @Override
        public Instant instant() {
            return now;
        }

        @Override
        public boolean releasesDueTimes() {
            return true;
        }
    }
}
