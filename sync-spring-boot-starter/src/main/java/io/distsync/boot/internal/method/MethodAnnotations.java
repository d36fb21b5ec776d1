package io.distsync.boot.internal.method;

import io.distsync.internal.value.Classes;
import java.lang.annotation.Annotation;
import java.lang.annotation.AnnotationFormatError;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.Set;
import org.springframework.util.ReflectionUtils;

/**
 * Rules out the classes that have no method with a given annotation. Thread-safe.
 *
 * <p>Spring's search walks the type hierarchy again for each method and each annotation, and the starter asks about every bean.
 * This class reads each type once for all annotations, so that the search runs only where it can find something.
 */
public final class MethodAnnotations {

    /** The annotations and meta-annotations on the methods of a type and its supertypes. */
    private static final ClassValue<Set<Class<?>>> PRESENT = new ClassValue<>() {
        @Override
        protected Set<Class<?>> computeValue(Class<?> type) {
            return Classes.isJdk(type) ? Set.of() : collect(type);
        }
    };

    private MethodAnnotations() {}

    /** Returns false only if no method of the type has the annotation directly, as a meta-annotation or by inheritance. */
    public static boolean isCandidate(Class<?> type, Class<? extends Annotation> annotation) {
        try {
            return PRESENT.get(type).contains(annotation);
        } catch (RuntimeException | LinkageError | AnnotationFormatError unreadable) {
            return true; // Spring's search decides which of these failures it tolerates.
        }
    }

    private static Set<Class<?>> collect(Class<?> type) {
        Set<Class<?>> found = new HashSet<>();
        if (type.getSuperclass() != null) {
            found.addAll(PRESENT.get(type.getSuperclass()));
        }
        for (Class<?> implemented : type.getInterfaces()) {
            found.addAll(PRESENT.get(implemented));
        }
        for (Method method : ReflectionUtils.getDeclaredMethods(type)) {
            addAnnotations(method, found);
        }
        return Set.copyOf(found);
    }

    private static void addAnnotations(AnnotatedElement element, Set<Class<?>> found) {
        for (Annotation annotation : element.getDeclaredAnnotations()) {
            if (found.add(annotation.annotationType())) {
                addAnnotations(annotation.annotationType(), found);
            }
        }
    }
}
