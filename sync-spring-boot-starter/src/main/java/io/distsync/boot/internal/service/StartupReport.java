package io.distsync.boot.internal.service;

import io.distsync.SyncService;
import io.distsync.boot.autoconfigure.ActiveService;
import io.distsync.boot.autoconfigure.SyncModeProvider;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.StoreOrigin;
import io.distsync.internal.log.LogEvent;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.context.ConfigurableApplicationContext;

/** Logs the store that the application uses, and the settings that have no effect. */
public final class StartupReport implements SmartInitializingSingleton {

    private static final Logger log = LoggerFactory.getLogger(StartupReport.class);

    private final ConfigurableApplicationContext context;

    public StartupReport(ConfigurableApplicationContext context) {
        this.context = context;
    }

    @Override
    public void afterSingletonsInstantiated() {
        BeanFactory parent = context.getParentBeanFactory();
        if (parent != null && parent.containsBean(StoreOrigin.ACTIVE_SERVICE)) {
            return; // The parent context has bound the settings and reported them.
        }
        StoreOrigin origin = StoreOrigin.of(context.getBeanFactory());
        SyncModeProvider mode = SyncModeProvider.of(context.getEnvironment(), context.getClassLoader());
        Map<String, List<String>> ignored =
                origin == StoreOrigin.TEST ? Map.of() : new IgnoredSettings(context, origin, mode).byReason();
        boolean lacksMode =
                origin == StoreOrigin.STARTER && !ModeProviders.isSet(context.getEnvironment()) && !isServiceMocked();
        if (lacksMode) {
            MissingModeCheck.run(context, ignored.getOrDefault(IgnoredSettings.NO_MODE, List.of()));
        }
        String caveat = lacksMode ? ". No other instance shares this state, because sync.mode is not set" : "";
        LogEvent.STORE_SELECTED.on(log).log("Using {}", describe(origin, mode) + caveat);
        if (!context.getBean(SyncProperties.class).json().clientsChecked()) {
            JsonLibraryCheck.run(context.getClassLoader());
        }
        ignored.forEach((reason, names) -> reportIgnored(String.join(", ", names), reason));
    }

    static void reportIgnored(String names, String reason) {
        LogEvent.SETTINGS_IGNORED.on(log).log("Ignoring {}, because {}", names, reason);
    }

    private String describe(StoreOrigin origin, SyncModeProvider mode) {
        return switch (origin) {
            case STARTER -> "mode " + mode.name() + " with the store " + mode.describeStore(context);
            case BACKEND_BEAN -> "the mode, the store and the prefix of the application's SyncBackend bean";
            case SERVICE_BEAN -> "the mode, the store and the prefix of the application's SyncService bean";
            case TEST -> "mode local with the store of @AutoConfigureSync and no prefix";
        };
    }

    /** A test replaces the bean after the conditions have been evaluated. */
    private boolean isServiceMocked() {
        return !context.getBean(StoreOrigin.ACTIVE_SERVICE, ActiveService.class)
                .service()
                .equals(context.getBeanProvider(SyncService.class).getIfUnique());
    }
}
