package io.distsync.boot.internal.injection;

import java.util.Optional;
import org.springframework.beans.factory.InjectionPoint;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;

/**
 * Finds the injection point for which the container creates a prototype.
 *
 * <p>A factory method with an {@link InjectionPoint} parameter fails when an application lists all beans. A method that
 * uses this class can return {@code null} instead, and the container omits the bean.
 */
public final class CurrentInjection {

    private final InjectionPoint point;

    CurrentInjection(InjectionPoint point) {
        this.point = point;
    }

    /** Returns the current injection point, if there is one and it asks for the type. */
    public static Optional<DependencyDescriptor> of(Class<?> type, AutowireCapableBeanFactory beans) {
        CurrentInjection current;
        try {
            current = (CurrentInjection)
                    beans.autowire(CurrentInjection.class, AutowireCapableBeanFactory.AUTOWIRE_CONSTRUCTOR, false);
        } catch (IllegalStateException e) {
            return Optional.empty(); // The container has no other way to report that it is not injecting.
        }
        return current.point instanceof DependencyDescriptor descriptor
                        && type.isAssignableFrom(descriptor.getResolvableType().toClass())
                ? Optional.of(descriptor)
                : Optional.empty();
    }
}
