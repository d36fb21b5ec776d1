package io.distsync.testsupport.tier;

import io.distsync.testsupport.prerequisite.Lacks;
import io.distsync.testsupport.prerequisite.Needs;
import io.distsync.testsupport.prerequisite.Prerequisites;
import java.util.Collections;
import java.util.List;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/** Removes a case that {@linkplain Needs needs} something that its store {@linkplain Lacks lacks}. */
public final class PrerequisiteFilter implements PostDiscoveryFilter {

    @Override
    public FilterResult apply(TestDescriptor test) {
        var lacking = Prerequisites.lackedBy(classesAround(test));
        if (lacking.isEmpty() || !(test.getSource().orElse(null) instanceof MethodSource source)) {
            return FilterResult.included(null);
        }
        var needed = Prerequisites.neededBy(source.getJavaClass(), source.getJavaMethod());
        return FilterResult.includedIf(Collections.disjoint(needed, lacking));
    }

    private static List<Class<?>> classesAround(TestDescriptor test) {
        return test.getAncestors().stream()
                .flatMap(ancestor -> ancestor.getSource().stream())
                .filter(ClassSource.class::isInstance)
                .<Class<?>>map(source -> ((ClassSource) source).getJavaClass())
                .toList();
    }
}
