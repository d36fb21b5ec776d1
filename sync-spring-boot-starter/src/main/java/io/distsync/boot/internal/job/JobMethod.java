package io.distsync.boot.internal.job;

import io.distsync.boot.LeaderOnly;
import io.distsync.boot.SyncJob;
import io.distsync.boot.internal.method.InterceptedMethod;
import io.distsync.boot.internal.method.JobResult;
import io.distsync.job.JobRun;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotationPredicates;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.ClassUtils;

/** A {@link io.distsync.boot.SyncJob} method of a bean, whose signature and other annotations suit a job. */
record JobMethod(String beanName, Class<?> beanType, Method method, InterceptedMethod described) {

    /** The annotations that mark the method of a job. */
    static final List<Class<? extends Annotation>> ANNOTATIONS = List.of(SyncJob.class, SyncJob.List.class);

    JobMethod {
        int parameters = method.getParameterCount() - (KotlinDetector.isSuspendingFunction(method) ? 1 : 0);
        if (parameters > 1 || (parameters == 1 && method.getParameterTypes()[0] != JobRun.class)) {
            throw described.invalid(
                    "has parameters that a job cannot supply.", "Declare no parameter, or one of the type JobRun.");
        }
        if (KotlinDetector.isSuspendingFunction(method)
                && !(KotlinDetector.isKotlinReflectPresent()
                        && ClassUtils.isPresent("kotlinx.coroutines.reactor.MonoKt", beanType.getClassLoader()))) {
            throw described.invalid(
                    "is a suspending function, which Spring calls through Reactor.",
                    "Add the dependencies org.jetbrains.kotlin:kotlin-reflect and org.jetbrains.kotlinx:kotlinx-coroutines-reactor.");
        }
        if (AnnotatedElementUtils.hasAnnotation(method, Scheduled.class)
                || AnnotatedElementUtils.hasAnnotation(method, Schedules.class)) {
            throw described.invalid("also has @Scheduled, which would run it on every node.", "Remove @Scheduled.");
        }
        if (AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class)) {
            throw described.invalid(
                    "also has @LeaderOnly, but any node can start a run.",
                    "Remove @LeaderOnly. A job already runs once in the cluster.");
        }
        if (AnnotatedElementUtils.hasAnnotation(method, Async.class)
                || AnnotatedElementUtils.hasAnnotation(beanType, Async.class)) {
            throw described.invalid(
                    "is @Async, so its run would end before its work.",
                    "Remove @Async from the method and its class. A job already has its own thread.");
        }
    }

    static JobMethod of(String beanName, Class<?> beanType, Method method) {
        return new JobMethod(beanName, beanType, method, InterceptedMethod.of(SyncJob.class, method, beanType));
    }

    /**
     * Returns the jobs of the nearest declaration of a method, which replace those that it inherits. A composed annotation gives
     * way to a nearer one with the same name.
     */
    static List<SyncJob> jobsOf(Method method) {
        Set<String> names = new HashSet<>();
        return MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream(SyncJob.class)
                .filter(MergedAnnotationPredicates.firstRunOf(MergedAnnotation::getAggregateIndex))
                .filter(job -> names.add(job.getString("name")) || job.getDistance() == 0)
                .map(MergedAnnotation::synthesize)
                .toList();
    }

    MergedAnnotations annotations() {
        return MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
    }

    /** Returns whether the work of the method begins only with a subscription to its result. */
    boolean isReactive() {
        return KotlinDetector.isSuspendingFunction(method) || JobResult.isPublisher(method.getReturnType());
    }

    /** Returns whether the method or its class has Spring's or Jakarta's {@code @Transactional}. */
    boolean isTransactional() {
        return Stream.concat(
                        annotations().stream(),
                        MergedAnnotations.from(beanType, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream())
                .anyMatch(annotation -> annotation.getType().getSimpleName().equals("Transactional"));
    }
}
