package io.distsync.testsupport.prerequisite;

import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.commons.support.AnnotationSupport.findAnnotation;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInfo;

/** Reads {@link Needs} and {@link Lacks}. */
public final class Prerequisites {

    private Prerequisites() {}

    /** Returns what a case of a test class needs. */
    public static Set<Prerequisite> neededBy(Class<?> testClass, Method testCase) {
        return Stream.of(testClass, testCase)
                .flatMap(element -> findAnnotation(element, Needs.class).stream())
                .flatMap(needs -> Stream.of(needs.value()))
                .collect(Collectors.toSet());
    }

    /** Returns what the running case needs. */
    public static Set<Prerequisite> neededBy(TestInfo test) {
        return neededBy(test.getTestClass().orElseThrow(), test.getTestMethod().orElseThrow());
    }

    /** Returns what a store lacks according to the test classes around a case. */
    public static Set<Prerequisite> lackedBy(List<Class<?>> testClasses) {
        return testClasses.stream()
                .flatMap(testClass -> findAnnotation(testClass, Lacks.class).stream())
                .flatMap(lacks -> Stream.of(lacks.value()))
                .collect(Collectors.toSet());
    }

    /** Returns the prerequisite that stands for a capability of a fixture. */
    public static Prerequisite of(Enum<?> capability) {
        return Prerequisite.valueOf(capability.name());
    }

    /**
     * Skips the running case, with the reasons, if it needs a capability that its fixture lacks.
     *
     * @param lacking asks the fixture for the capabilities that it lacks
     */
    public static void assumeMet(Set<Prerequisite> needed, Supplier<Map<? extends Enum<?>, String>> lacking) {
        if (!needed.isEmpty()) {
            String unmet = unmet(needed, lacking.get());
            assumeTrue(unmet.isEmpty(), unmet);
        }
    }

    /** Names the needed capabilities that a fixture lacks, with their reasons. The text is empty if there are none. */
    public static String unmet(Set<Prerequisite> needed, Map<? extends Enum<?>, String> lacking) {
        return lacking.entrySet().stream()
                .filter(capability -> needed.contains(of(capability.getKey())))
                .map(capability -> capability.getKey() + ": " + capability.getValue())
                .sorted()
                .collect(Collectors.joining("; "));
    }
}
