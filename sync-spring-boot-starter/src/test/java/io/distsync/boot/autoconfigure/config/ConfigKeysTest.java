package io.distsync.boot.autoconfigure.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** Tests which keys a writer accepts. */
class ConfigKeysTest extends ConfigApplications {

    private static final String IMPORT = "--spring.config.import=sync:";

    @Test
    void logLevelsAndGroupsAreWritableByDefault() {
        App app = start(application(), IMPORT);

        app.set("logging.level.com.example=debug", "logging.group.shop=com.example");

        assertThat(app.context().getEnvironment().getProperty("logging.group.shop"))
                .isEqualTo("com.example");
        assertThatThrownBy(() -> app.set("logging.config=other.xml")).hasMessageContaining("is reserved");
    }
}
