package io.distsync.boot.internal.method;

import io.distsync.job.JobRun;
import io.distsync.shard.Shard;
import io.micrometer.observation.Observation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.core.CoroutinesUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.util.ReflectionUtils;

/**
 * One call of a job's method. Advice can skip the body, repeat it or swallow its exception, so the innermost
 * interceptor reports to this object what the body has done. Only the job's thread uses it.
 */
public final class JobCall {

    private static final ThreadLocal<@Nullable JobCall> CURRENT = new ThreadLocal<>();

    private final JobRun run;
    private final Method method;
    private final MethodInterceptor aroundBody;
    private final boolean testClock;
    private boolean entered;
    private boolean inBody;
    private @Nullable Throwable failure;

    /**
     * @param method the method of the bean's class
     * @param aroundBody runs inside all advice of the method
     * @param testClock whether the job follows the clock of a test
     */
    public JobCall(JobRun run, Method method, MethodInterceptor aroundBody, boolean testClock) {
        this.run = run;
        this.method = method;
        this.aroundBody = aroundBody;
        this.testClock = testClock;
    }

    /** Returns whether the current thread runs the advice of a job that follows the clock of a test. */
    public static boolean isInAdviceUnderTestClock() {
        JobCall call = CURRENT.get();
        return call != null && call.testClock && !call.inBody;
    }

    /** Returns the shard of the run, if a job has made this invocation. */
    public static Optional<Shard> shardOf(MethodInvocation invocation) {
        return Optional.ofNullable(of(invocation)).flatMap(call -> call.run.shard());
    }

    /** The innermost interceptor of all job methods. It leaves the calls of the application alone. */
    public static @Nullable Object intercept(MethodInvocation invocation) throws Throwable {
        JobCall call = of(invocation);
        return call == null ? invocation.proceed() : call.enter(invocation);
    }

    private static @Nullable JobCall of(MethodInvocation invocation) {
        JobCall call = CURRENT.get();
        if (call == null || call.inBody) {
            return null;
        }
        Class<?> type = BeanMethods.classOf(BeanMethods.beanOf(invocation));
        return AopUtils.getMostSpecificMethod(invocation.getMethod(), type)
                        .equals(AopUtils.getMostSpecificMethod(call.method, type))
                ? call
                : null;
    }

    private @Nullable Object enter(MethodInvocation invocation) throws Throwable {
        entered = true;
        inBody = true;
        failure = null;
        try {
            return aroundBody.invoke(invocation);
        } catch (Throwable e) {
            failure = e;
            throw e;
        } finally {
            inBody = false;
        }
    }

    /**
     * Calls the bean, and waits for the result. Throws the exception of the call, or else that of the last execution of the body.
     *
     * @param observed whether the call reaches {@link #intercept} on this thread, unless an advice skips the body
     * @param observation the parent of the observations in a reactive result
     */
    public void invoke(Object bean, boolean observed, @Nullable Observation observation) throws Exception {
        entered = !observed;
        CURRENT.set(this);
        try {
            JobResult.await(call(bean), observation);
        } catch (InvocationTargetException | ExecutionException e) {
            failure = Objects.requireNonNullElse(e.getCause(), e);
        } finally {
            CURRENT.remove();
        }
        if (failure != null) {
            ReflectionUtils.rethrowException(failure);
        }
    }

    private @Nullable Object call(Object bean) throws ReflectiveOperationException {
        Method invocable = Modifier.isStatic(method.getModifiers())
                ? method
                : AopUtils.selectInvocableMethod(method, bean.getClass());
        Object[] arguments = Stream.of(method.getParameterTypes())
                .filter(JobRun.class::equals)
                .map(type -> run)
                .toArray();
        if (KotlinDetector.isSuspendingFunction(method)) {
            return CoroutinesUtils.invokeSuspendingFunction(invocable, bean, arguments);
        }
        ReflectionUtils.makeAccessible(invocable);
        return invocable.invoke(bean, arguments);
    }

    /** Returns whether the call has reached the body of the method. */
    public boolean hasEntered() {
        return entered;
    }
}
