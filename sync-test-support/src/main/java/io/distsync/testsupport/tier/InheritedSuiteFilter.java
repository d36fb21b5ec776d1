package io.distsync.testsupport.tier;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Nested;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Removes an inherited {@code @Nested} class from a test class that overrides it or lists it in {@link WithoutSuites}.
 * JUnit alone runs every inherited class.
 *
 * <p>A test class overrides an inherited class by declaring a {@code @Nested} subclass of it. The subclass can have
 * another tier, its own servers or additional tests.
 */
public final class InheritedSuiteFilter implements PostDiscoveryFilter {

    @Override
    public FilterResult apply(TestDescriptor test) {
        return FilterResult.includedIf(test.getAncestors().stream().noneMatch(InheritedSuiteFilter::isRemoved));
    }

    private static boolean isRemoved(TestDescriptor container) {
        Class<?> suite = classOf(container).orElse(null);
        Class<?> owner =
                container.getParent().flatMap(InheritedSuiteFilter::classOf).orElse(null);
        if (suite == null || owner == null || suite.getEnclosingClass() == owner) {
            return false;
        }
        return isListed(suite, owner) || isOverridden(suite, owner);
    }

    private static boolean isListed(Class<?> suite, Class<?> owner) {
        WithoutSuites without = owner.getAnnotation(WithoutSuites.class);
        return without != null && List.of(without.value()).contains(suite);
    }

    private static boolean isOverridden(Class<?> suite, Class<?> owner) {
        return Stream.of(owner.getDeclaredClasses())
                .anyMatch(declared -> declared.isAnnotationPresent(Nested.class) && suite.isAssignableFrom(declared));
    }

    private static Optional<Class<?>> classOf(TestDescriptor descriptor) {
        return descriptor
                .getSource()
                .filter(ClassSource.class::isInstance)
                .map(source -> ((ClassSource) source).getJavaClass());
    }
}
