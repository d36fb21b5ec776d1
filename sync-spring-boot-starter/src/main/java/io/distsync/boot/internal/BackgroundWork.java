package io.distsync.boot.internal;

import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;

/** A bean that can run work which no caller has asked for, such as jobs. Such work keeps the JVM alive. */
public interface BackgroundWork {

    /** Returns a future that completes as soon as the application has such work, which may be now or never. */
    CompletableFuture<?> whenDefined();

    /** Returns whether a part of the work waits for {@link Readiness}. */
    default boolean awaitsReadiness() {
        return true;
    }

    /** Combines the beans of a context. Those of a parent context do not count. */
    static CompletableFuture<?> whenDefinedIn(ListableBeanFactory context) {
        return CompletableFuture.anyOf(
                in(context).map(BackgroundWork::whenDefined).toArray(CompletableFuture[]::new));
    }

    /** Returns whether the context has work that is held back until it is ready. */
    static boolean awaitsReadinessIn(ListableBeanFactory context) {
        return in(context)
                .anyMatch(work -> work.awaitsReadiness() && work.whenDefined().isDone());
    }

    private static Stream<BackgroundWork> in(ListableBeanFactory context) {
        return context.getBeansOfType(BackgroundWork.class, false, false).values().stream();
    }
}
