package io.distsync.boot.internal.method;

import io.distsync.boot.internal.method.MissedCalls.Parts;
import io.micrometer.observation.ObservationRegistry;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;
import org.springframework.util.ReflectionUtils;

/** The calls of one scheduled method of one bean. As a task, it makes up a call; see {@link MissedCalls}. */
final class ScheduledJob implements SchedulingAwareRunnable {

    /*
     * Threads. Regular calls hold the read lock, and a made-up call holds the write lock. The task does not wait for
     * the lock, which would block the scheduler. Instead, each call submits the task again when it ends.
     */

    private static final Logger log = LoggerFactory.getLogger(ScheduledJob.class);

    private final ProxyMethodInvocation firstCall;
    private final Parts parts;
    private final ScheduledTaskRegistrar tasks;
    private final String qualifier;
    private final ReadWriteLock calls = new ReentrantReadWriteLock();
    private final Set<Integer> served = ConcurrentHashMap.newKeySet();
    private final Set<Integer> arrived = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean submitted = new AtomicBoolean();

    /** @param qualifier the name of the method's scheduler, or an empty string for the default scheduler */
    ScheduledJob(ProxyMethodInvocation firstCall, Parts parts, ScheduledTaskRegistrar tasks, String qualifier) {
        this.firstCall = firstCall;
        this.parts = parts;
        this.tasks = tasks;
        this.qualifier = qualifier;
    }

    Parts parts() {
        return parts;
    }

    /** Runs a regular call. */
    @Nullable
    Object invoke(ProxyMethodInvocation call) throws Throwable {
        calls.readLock().lock();
        try {
            return parts.invoke(call, part -> {
                served.add(part);
                return true;
            });
        } finally {
            calls.readLock().unlock();
            submitIfDue();
        }
    }

    void onArrival(int part) {
        arrived.add(part);
        submitIfDue();
    }

    private void submitIfDue() {
        if (!arrived.isEmpty() && submitted.compareAndSet(false, true)) {
            try {
                var unused = Objects.requireNonNull(tasks.getScheduler()).schedule(this, Instant.now());
            } catch (RejectedExecutionException e) {
                submitted.set(false);
                log.debug("The scheduler rejected a made-up call of {}", firstCall.getMethod(), e);
            }
        }
    }

    @Override
    public void run() {
        submitted.set(false);
        if (!calls.writeLock().tryLock()) {
            return;
        }
        try {
            Set<Integer> due = Set.copyOf(arrived);
            arrived.removeAll(due);
            if (!served.containsAll(due)) {
                makeUp(due);
            }
        } catch (Throwable e) {
            ReflectionUtils.rethrowRuntimeException(e);
        } finally {
            calls.writeLock().unlock();
            submitIfDue();
        }
    }

    private void makeUp(Set<Integer> due) throws Throwable {
        ObservationRegistry registry =
                Objects.requireNonNullElse(tasks.getObservationRegistry(), ObservationRegistry.NOOP);
        var context = new ScheduledTaskObservationContext(firstCall.getProxy(), firstCall.getMethod());
        ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION
                .observation(null, new DefaultScheduledTaskObservationConvention(), () -> context, registry)
                .observeChecked(() -> {
                    parts.invoke(firstCall, part -> due.contains(part) && served.add(part));
                    context.setComplete(true);
                });
    }

    @Override
    public String getQualifier() {
        return qualifier;
    }
}
