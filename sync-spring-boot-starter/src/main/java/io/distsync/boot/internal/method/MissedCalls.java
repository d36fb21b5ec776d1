package io.distsync.boot.internal.method;

import io.distsync.time.TimeSource;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/**
 * Makes up the scheduled calls that precede the shards or the leadership of a starting node. Without this, an
 * application that is deployed more often than its job is due would never run the job.
 *
 * <p>The work of a method consists of <em>parts</em>: the shards of a group, or the single leadership of an election.
 * During the startup period, a call is made up for each arriving part that the method has not run for yet. Cron calls
 * are not made up, because the previous owner was called at the same time.
 */
public final class MissedCalls implements SchedulingConfigurer {

    /** Covers a rolling restart. Parts that arrive later wait for the next regular call. */
    private static final Duration STARTUP_PERIOD = Duration.ofMinutes(10);

    /** The parts that this node has of a group or an election. Instances for the same one must be equal. */
    public interface Parts {

        /** Runs the call for each present part that the filter accepts. */
        @Nullable
        Object invoke(ProxyMethodInvocation call, IntPredicate filter) throws Throwable;

        /** Registers a callback that receives the index of each part after its arrival. */
        void onArrival(IntConsumer callback);
    }

    private final TimeSource time;
    private final Map<BeanMethod, ScheduledJob> jobs = new ConcurrentHashMap<>();
    private volatile @Nullable ScheduledTaskRegistrar tasks;
    private volatile long startNanos;

    MissedCalls(ObjectProvider<TimeSource> time) {
        this.time = time.getIfUnique(TimeSource::system);
    }

    @Override
    public void configureTasks(ScheduledTaskRegistrar registrar) {
        startNanos = time.nanos();
        tasks = registrar;
    }

    /** Runs the call for all present parts. A scheduled method is later called again for the parts that it missed. */
    public @Nullable Object invoke(ProxyMethodInvocation call, Parts parts) throws Throwable {
        BeanMethod key = new BeanMethod(BeanMethods.beanOf(call), call.getMethod());
        ScheduledJob job = isStarting() ? jobs.computeIfAbsent(key, it -> newJob(it, call, parts)) : jobs.get(key);
        // If a method needs both shards and a leadership, its job belongs to the outer advice.
        return job != null && job.parts().equals(parts) ? job.invoke(call) : parts.invoke(call, part -> true);
    }

    private boolean isStarting() {
        return tasks != null && time.nanos() - startNanos < STARTUP_PERIOD.toNanos();
    }

    private @Nullable ScheduledJob newJob(BeanMethod key, ProxyMethodInvocation call, Parts parts) {
        Method method = AopUtils.getMostSpecificMethod(key.method(), BeanMethods.classOf(key.bean()));
        Set<Scheduled> schedules =
                AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class);
        if (schedules.isEmpty() || schedules.stream().anyMatch(it -> !it.cron().isEmpty())) {
            return null;
        }
        ScheduledJob job = new ScheduledJob(
                (ProxyMethodInvocation) call.invocableClone(),
                parts,
                Objects.requireNonNull(tasks),
                schedules.iterator().next().scheduler());
        parts.onArrival(part -> {
            if (isStarting()) {
                job.onArrival(part);
            }
        });
        return job;
    }

    /** Compares beans by identity, because their {@code equals} may depend on mutable state. */
    private record BeanMethod(Object bean, Method method) {

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof BeanMethod that && bean == that.bean && method.equals(that.method);
        }

        @Override
        public int hashCode() {
            return 31 * System.identityHashCode(bean) + method.hashCode();
        }
    }
}
