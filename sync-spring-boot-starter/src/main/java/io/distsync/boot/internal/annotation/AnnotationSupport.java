package io.distsync.boot.internal.annotation;

/**
 * Prepares the beans whose methods have one of the starter's annotations. {@link AnnotationPostProcessor} creates this lazy bean for the first such bean.
 * It must not depend on the service, because the service can depend on that bean.
 */
public interface AnnotationSupport {

    /** Returns the bean, or a proxy for it. Spring applies {@code @Async}, {@code @Retryable} and {@code @Scheduled} afterwards. */
    default Object advise(Object bean, String beanName) {
        return bean;
    }

    /** Returns the class that {@link #advise} returns for such a bean, so that AOT processing can generate a proxy class. */
    default Class<?> advisedType(Class<?> type, String beanName) {
        return type;
    }

    /** Receives the bean after it has received all other advice. */
    default void complete(Object bean, String beanName) {}

    /** Creates the beans that the annotated methods need. It is called after the eager singletons exist, and for each later bean. */
    default void createRecipe() {}
}
