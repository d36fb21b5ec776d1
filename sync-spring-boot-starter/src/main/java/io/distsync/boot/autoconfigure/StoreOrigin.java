package io.distsync.boot.autoconfigure;

import io.distsync.backend.SyncBackend;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/** The source of the store that an application context uses. */
enum StoreOrigin {

    /** The starter creates the backend of {@code sync.mode}. */
    STARTER,

    /** The application defines a {@code SyncBackend} bean. */
    BACKEND_BEAN,

    /** The application or a parent context defines a {@code SyncService} bean. */
    SERVICE_BEAN,

    /** A test with {@code @AutoConfigureSync} replaces the store. */
    TEST;

    /**
     * Inspects the bean definitions, and creates no bean. Definitions that were generated ahead of time keep their destroy
     * method and their factory bean, but not the name of their factory method.
     */
    static StoreOrigin of(ConfigurableListableBeanFactory beans) {
        if (!beans.containsBeanDefinition(ActiveService.NAME)
                || !ActiveService.CLOSE_METHOD.equals(
                        beans.getBeanDefinition(ActiveService.NAME).getDestroyMethodName())) {
            return SERVICE_BEAN;
        }
        if (beans.containsBean("syncTestBackend")) {
            return TEST;
        }
        boolean isConfigured = declaringClasses(beans, SyncBackend.class)
                .anyMatch(name ->
                        name.startsWith(StoreOrigin.class.getPackageName()) && name.endsWith("BackendConfiguration"));
        return isConfigured ? STARTER : BACKEND_BEAN;
    }

    /** Returns whether every bean of the type comes from an auto-configuration of Spring Boot. */
    static boolean isAutoConfigured(ConfigurableListableBeanFactory beans, Class<?> type) {
        return declaringClasses(beans, type).allMatch(name -> name.startsWith("org.springframework.boot.data."));
    }

    /** Returns the name of the class that declares each bean of the type, or "" for a bean without one. */
    private static Stream<String> declaringClasses(ConfigurableListableBeanFactory beans, Class<?> type) {
        return Stream.of(beans.getBeanNamesForType(type, true, false))
                .map(name -> beans.containsBeanDefinition(name)
                        ? beans.getBeanDefinition(name).getFactoryBeanName()
                        : null)
                .map(factory -> factory == null ? null : beans.getType(factory, false))
                .map(declaring -> declaring == null ? "" : declaring.getName());
    }
}
