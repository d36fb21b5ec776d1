package io.distsync.boot.autoconfigure;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;

/** Selects local mode for the tests that name none, because their class path has sync-raft. An empty {@code sync.mode} overrides it. */
public final class LocalModeByDefault implements AutoConfigurationImportFilter, EnvironmentAware {

    @Override
    public void setEnvironment(Environment environment) {
        if (!environment.containsProperty("sync.mode")) {
            ((ConfigurableEnvironment) environment)
                    .getPropertySources()
                    .addLast(new PropertySource<>("localModeByDefault") {
                        @Override
                        public @Nullable Object getProperty(String name) {
                            return name.equals("sync.mode") ? "local" : null;
                        }
                    });
        }
    }

    @Override
    public boolean[] match(@Nullable String[] candidates, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[candidates.length];
        Arrays.fill(matches, true);
        return matches;
    }
}
