package io.distsync.boot.internal;

import io.distsync.backend.SyncBackend;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ObjectUtils;

/** The source of the store that an application context uses. */
public enum StoreOrigin {

    /** The starter creates the backend of {@code sync.mode}. */
    STARTER,

    /** The application defines a {@code SyncBackend} bean. */
    BACKEND_BEAN,

    /** The application or a parent context defines a {@code SyncService} bean. */
    SERVICE_BEAN,

    /** A test with {@code @AutoConfigureSync} replaces the store. */
    TEST;

    /**
     * The name of the bean that holds the service. It is the same in every context, so the bean of a child context hides
     * the bean of its parent.
     */
    public static final String ACTIVE_SERVICE = "syncActiveService";

    /** The destroy method of that bean. Only the definition of a service that the starter creates has it. */
    public static final String CLOSE_METHOD = "closeService";

    /** The name of a bean on which only the backend of the selected mode depends. */
    public static final String MODE_CHECK = "syncModeCheck";

    /** The name of a singleton that exists if the store did not respond before the application had beans. */
    public static final String UNREACHABLE_BEAN = "syncStoreUnreachableAtStartup";

    /**
     * Inspects the bean definitions, and creates no bean. Definitions that were generated ahead of time keep their destroy
     * method and their dependencies, but not the name of their factory method.
     */
    public static StoreOrigin of(ConfigurableListableBeanFactory beans) {
        if (!beans.containsBeanDefinition(ACTIVE_SERVICE)
                || !CLOSE_METHOD.equals(beans.getBeanDefinition(ACTIVE_SERVICE).getDestroyMethodName())) {
            return SERVICE_BEAN;
        }
        if (beans.containsBean("syncTestBackend")) {
            return TEST;
        }
        boolean isOfMode = Stream.of(beans.getBeanNamesForType(SyncBackend.class, true, false))
                .filter(beans::containsBeanDefinition)
                .map(beans::getBeanDefinition)
                .anyMatch(backend -> ObjectUtils.containsElement(backend.getDependsOn(), MODE_CHECK));
        return isOfMode ? STARTER : BACKEND_BEAN;
    }
}
