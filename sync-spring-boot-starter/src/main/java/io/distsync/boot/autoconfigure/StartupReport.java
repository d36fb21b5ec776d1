package io.distsync.boot.autoconfigure;

import io.distsync.log.LogEvent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ConfigurableApplicationContext;

/** Logs the store that the application uses, and the settings that have no effect. */
final class StartupReport implements SmartInitializingSingleton {

    private static final Logger log = LoggerFactory.getLogger(StartupReport.class);

    private final ConfigurableApplicationContext context;
    private final SyncProperties properties;

    StartupReport(ConfigurableApplicationContext context, SyncProperties properties) {
        this.context = context;
        this.properties = properties;
    }

    @Override
    public void afterSingletonsInstantiated() {
        BeanFactory parent = context.getParentBeanFactory();
        if (parent != null && parent.containsBean(ActiveService.NAME)) {
            return; // The parent context has bound the settings and reported them.
        }
        StoreOrigin origin = StoreOrigin.of(context.getBeanFactory());
        LogEvent.STORE_SELECTED.on(log).log("Using {}", describe(origin));
        JsonLibraryCheck.run(context.getClassLoader());
        if (origin != StoreOrigin.TEST) {
            new IgnoredSettings(context, origin, properties.mode())
                    .byReason()
                    .forEach((reason, names) -> LogEvent.SETTINGS_IGNORED
                            .on(log)
                            .log("Ignoring {}, because {}", String.join(", ", names), reason));
        }
    }

    private String describe(StoreOrigin origin) {
        return switch (origin) {
            case STARTER -> "mode " + properties.mode() + " with the store " + store();
            case BACKEND_BEAN -> "the mode, the store and the prefix of the application's SyncBackend bean";
            case SERVICE_BEAN -> "the mode, the store and the prefix of the application's SyncService bean";
            case TEST -> "mode local with the store of @AutoConfigureSync and no prefix";
        };
    }

    private String store() {
        return switch (properties.mode()) {
            case LOCAL -> "in the memory of this process and no prefix";
            case RAFT -> "on the disks of the members and no prefix";
            case REDIS, KAFKA ->
                "in Redis at " + context.getBean(DerivedRedisClient.class).address() + " and the prefix '"
                        + properties.prefix() + "'";
        };
    }
}
