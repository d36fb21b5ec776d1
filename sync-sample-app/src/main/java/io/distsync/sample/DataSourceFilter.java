package io.distsync.sample;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/**
 * Turns off Spring Boot's data source outside PostgreSQL mode, where the sample has no database. An application that always has a
 * database does not need this class.
 */
final class DataSourceFilter implements AutoConfigurationImportFilter, EnvironmentAware {

    private boolean jdbcMode;

    @Override
    public void setEnvironment(Environment environment) {
        jdbcMode = "jdbc".equalsIgnoreCase(environment.getProperty("sync.mode"));
    }

    @Override
    public boolean[] match(@Nullable String[] candidates, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[candidates.length];
        for (int i = 0; i < candidates.length; i++) {
            matches[i] =
                    jdbcMode || !DataSourceAutoConfiguration.class.getName().equals(candidates[i]);
        }
        return matches;
    }
}
