package io.distsync.boot.internal.method;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Connects the placeholders of a method annotation to live configuration. Each change is checked before it is written and
 * before it is applied. A changed attribute is then either {@linkplain #refresh refreshed} or reported as needing a restart.
 *
 * <p>A check is a bean without dependencies on other beans, because it also selects the values with which those start.
 */
public interface AnnotationCheck<A extends Annotation> {

    /** Returns the annotation type. */
    Class<A> type();

    /** Throws the exception with which the candidate would fail the next start. Has no side effects, and does not log. */
    void check(Candidate<A> candidate);

    /** Returns the names of the attributes that {@link #refresh} applies. */
    default Set<String> liveAttributes() {
        return Set.of();
    }

    /**
     * Reads the live attributes again, after one of them has changed in the environment. Calls never overlap, but may
     * arrive while the context starts. If a call throws, the change is reported as needing a restart.
     */
    default void refresh() {}

    /** Returns a check for an annotation that is read only once. */
    static <A extends Annotation> AnnotationCheck<A> of(Class<A> type, Consumer<Candidate<A>> check) {
        return new AnnotationCheck<>() {
            @Override
            public Class<A> type() {
                return type;
            }

            @Override
            public void check(Candidate<A> candidate) {
                check.accept(candidate);
            }
        };
    }

    /** One annotation of a bean's method, with the properties that a change would produce. */
    interface Candidate<A> {

        /** Returns the name of the bean, which may not exist yet. */
        String beanName();

        /** Returns the class of the bean behind all proxies. */
        Class<?> beanType();

        /** Returns the annotated method. */
        Method method();

        /** Returns the annotation, whose attributes are not resolved. */
        A annotation();

        /** Replaces the placeholders of a text. */
        String resolve(String text);

        /** Replaces the placeholders of a text, and evaluates its expressions. */
        String evaluate(String text);

        /** Reserves a name, and returns {@code false} if an annotation of the same type has it for another owner. */
        boolean claim(String name, Object owner);

        /** Returns whether the context has started, so that the check may use other beans. */
        boolean isStarted();
    }
}
