package io.distsync.boot.autoconfigure;

import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.PropertySource;

/** Selects local mode for the tests that name none, because their class path has sync-raft. An empty {@code sync.mode} overrides it. */
public final class LocalModeByDefault implements ApplicationContextInitializer<ConfigurableApplicationContext> {

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        if (!context.getEnvironment().containsProperty("sync.mode")) {
            context.getEnvironment().getPropertySources().addLast(new PropertySource<>("localModeByDefault") {
                @Override
                public @Nullable Object getProperty(String name) {
                    return name.equals("sync.mode") ? "local" : null;
                }
            });
        }
    }
}
