package io.distsync.boot.internal.job;

import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanNotOfRequiredTypeException;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.task.SimpleAsyncTaskSchedulerBuilder;
import org.springframework.boot.task.SimpleAsyncTaskSchedulerCustomizer;
import org.springframework.boot.task.ThreadPoolTaskSchedulerBuilder;
import org.springframework.boot.task.ThreadPoolTaskSchedulerCustomizer;
import org.springframework.boot.thread.Threading;
import org.springframework.core.env.Environment;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.scheduling.config.TaskSchedulerRouter;
import org.springframework.util.function.SingletonSupplier;

/** Finds the scheduler that {@code @Scheduled} would use for a method. Thread-safe. */
public final class JobSchedulers implements SchedulingConfigurer, DisposableBean {

    private final ConfigurableListableBeanFactory beans;
    private final CompletableFuture<Optional<TaskScheduler>> configured = new CompletableFuture<>();
    private final Supplier<Optional<TaskScheduler>> standard = SingletonSupplier.of(this::findDefault);
    private final Queue<Runnable> checks = new ConcurrentLinkedQueue<>();
    private volatile AutoCloseable own = () -> {};

    public JobSchedulers(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        if (!beans.containsBeanDefinition(TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME)) {
            configured.complete(Optional.empty());
        }
    }

    /** Runs after the configurers of the application. The router is Spring's placeholder for a lookup of beans. */
    @Override
    public void configureTasks(ScheduledTaskRegistrar registrar) {
        configured.complete(
                Optional.ofNullable(registrar.getScheduler()).filter(it -> !(it instanceof TaskSchedulerRouter)));
        runChecks();
    }

    /** Returns the scheduler of a configurer, or else the qualified or default one. Only a started context knows the result. */
    Supplier<Optional<TaskScheduler>> find(String qualifier) {
        if (qualifier.isEmpty()) {
            return standard;
        }
        TaskScheduler scheduler = qualified(qualifier);
        return () -> ofConfigurer().or(() -> Optional.of(scheduler));
    }

    /** Runs a check as soon as the suppliers of {@link #find} no longer wait. Its exception reaches the caller or fails the start. */
    void whenConfigured(Runnable check) {
        checks.add(check);
        runChecks();
    }

    private void runChecks() {
        for (Runnable check; configured.isDone() && (check = checks.poll()) != null; ) {
            check.run();
        }
    }

    private TaskScheduler qualified(String qualifier) {
        try {
            return BeanFactoryAnnotationUtils.qualifiedBeanOfType(beans, TaskScheduler.class, qualifier);
        } catch (NoSuchBeanDefinitionException | BeanNotOfRequiredTypeException e) {
            return new ConcurrentTaskScheduler(
                    BeanFactoryAnnotationUtils.qualifiedBeanOfType(beans, ScheduledExecutorService.class, qualifier));
        }
    }

    /** The event that starts the jobs also calls the configurers, so the first attempt may have to wait for them. */
    private Optional<TaskScheduler> ofConfigurer() {
        return configured
                .completeOnTimeout(Optional.empty(), SchedulerCall.START_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    private Optional<TaskScheduler> findDefault() {
        return ofConfigurer()
                .or(() -> defaultBean(TaskScheduler.class))
                .or(() -> defaultBean(ScheduledExecutorService.class).map(ConcurrentTaskScheduler::new))
                .or(this::build);
    }

    private <T> Optional<T> defaultBean(Class<T> type) {
        String name = TaskSchedulerRouter.DEFAULT_TASK_SCHEDULER_BEAN_NAME;
        return unique(type)
                .or(() -> beans.containsBean(name) && beans.isTypeMatch(name, type)
                        ? Optional.of(beans.getBean(name, type))
                        : Optional.empty());
    }

    /** Without {@code @EnableScheduling}, Spring Boot creates no scheduler, but its builders still have the settings. */
    private Optional<TaskScheduler> build() {
        if (Stream.of(
                        TaskDecorator.class,
                        ThreadPoolTaskSchedulerCustomizer.class,
                        SimpleAsyncTaskSchedulerCustomizer.class)
                .allMatch(type -> beans.getBeanProvider(type).stream().findAny().isEmpty())) {
            return Optional.empty();
        }
        if (Threading.VIRTUAL.isActive(beans.getBean(Environment.class))) {
            return unique(SimpleAsyncTaskSchedulerBuilder.class).map(builder -> {
                SimpleAsyncTaskScheduler scheduler = builder.build();
                scheduler.setDaemon(true);
                scheduler.setTaskTerminationTimeout(0); // The jobs have waited within the deadline.
                own = scheduler;
                return scheduler;
            });
        }
        return unique(ThreadPoolTaskSchedulerBuilder.class).map(builder -> {
            ThreadPoolTaskScheduler scheduler = builder.poolSize(1)
                    .threadNamePrefix("distsync-jobs-scheduler-")
                    .build();
            scheduler.setDaemon(true);
            scheduler.initialize();
            own = scheduler::shutdown;
            return scheduler;
        });
    }

    private <T> Optional<T> unique(Class<T> type) {
        return Optional.ofNullable(beans.getBeanProvider(type).getIfUnique());
    }

    @Override
    public void destroy() throws Exception {
        own.close();
    }
}
