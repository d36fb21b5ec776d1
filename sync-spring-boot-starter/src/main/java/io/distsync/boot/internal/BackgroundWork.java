package io.distsync.boot.internal;

import org.springframework.beans.factory.ListableBeanFactory;

/** A bean that can run work which no caller has asked for, such as jobs. Such work keeps the JVM alive. */
public interface BackgroundWork {

    /** Returns whether the application has defined such work. Answers from memory. */
    boolean hasWork();

    /** Returns whether a bean of the context has work. The beans of a parent context do not count. */
    static boolean existsIn(ListableBeanFactory context) {
        return context.getBeansOfType(BackgroundWork.class, false, false).values().stream()
                .anyMatch(BackgroundWork::hasWork);
    }
}
