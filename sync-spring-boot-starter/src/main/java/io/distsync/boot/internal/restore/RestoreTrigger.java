package io.distsync.boot.internal.restore;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.internal.StoreOrigin;
import java.util.Arrays;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.Environment;

/**
 * Runs the {@link StartupRestore} as soon as the bean of the store exists, so that no other bean receives it earlier. A Raft member
 * is running by then, and counts towards the majority while it waits.
 */
final class RestoreTrigger implements BeanPostProcessor, PriorityOrdered {

    private final ConfigurableListableBeanFactory beans;
    private final Environment environment;
    private boolean done;

    RestoreTrigger(ConfigurableListableBeanFactory beans, Environment environment) {
        this.beans = beans;
        this.environment = environment;
    }

    /** Precedes the post-processors that may need the store. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean instanceof SyncBackend backend && !hasOwnService() && isPreferred(name, SyncBackend.class)) {
            restoreOrClose(backend, backend::close);
        } else if (bean instanceof SyncService service && hasOwnService() && isPreferred(name, SyncService.class)) {
            restoreOrClose(service.backend(), service::close);
        }
        return bean;
    }

    private boolean hasOwnService() {
        return StoreOrigin.of(beans) == StoreOrigin.SERVICE_BEAN;
    }

    /** Returns whether an injection by type certainly receives this bean. */
    private boolean isPreferred(String name, Class<?> type) {
        return Arrays.equals(beans.getBeanNamesForType(type, true, false), new String[] {name})
                || (beans.containsBeanDefinition(name)
                        && beans.getBeanDefinition(name).isPrimary());
    }

    /** Spring does not destroy a bean whose creation has failed. */
    private void restoreOrClose(SyncBackend backend, Runnable close) {
        try {
            restoreOnce(backend);
        } catch (RuntimeException e) {
            close.run();
            throw e;
        }
    }

    /** Restores the backup, if one is named. The starter also calls this method for a store that was not post-processed. */
    synchronized void restoreOnce(SyncBackend backend) {
        if (!done && StoreOrigin.of(beans) != StoreOrigin.TEST) {
            StartupRestore.of(environment).ifPresent(restore -> restore.into(backend));
            done = true;
        }
    }
}
