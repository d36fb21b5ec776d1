package io.distsync.boot.internal.method;

import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.annotation.BeanFactoryAnnotationUtils;
import org.springframework.scheduling.TaskScheduler;

/** Checks the {@code scheduler} attribute of an annotation against the bean definitions. */
public final class SchedulerQualifiers {

    private SchedulerQualifiers() {}

    /**
     * Returns the qualifier if it is empty or may select a scheduler. Creates no bean.
     *
     * @throws IllegalArgumentException if no bean matches
     */
    public static String require(String qualifier, ListableBeanFactory beans) {
        if (!qualifier.isEmpty()
                && Stream.of(TaskScheduler.class, Executor.class)
                        .flatMap(type -> Stream.of(
                                BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, type, true, false)))
                        .noneMatch(
                                name -> BeanFactoryAnnotationUtils.isQualifierMatch(qualifier::equals, name, beans))) {
            throw new IllegalArgumentException("no scheduler has the qualifier '" + qualifier + "'");
        }
        return qualifier;
    }
}
