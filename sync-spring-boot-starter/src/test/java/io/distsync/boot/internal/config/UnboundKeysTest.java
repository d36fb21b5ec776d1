package io.distsync.boot.internal.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.internal.config.ContainerBeansTest.Greeter;
import io.distsync.boot.internal.config.ContainerBeansTest.RemoteConfiguration;
import io.distsync.boot.internal.config.importing.StartupValidator;
import io.distsync.config.ConfigDocument;
import io.distsync.config.ConfigSnapshot;
import io.distsync.testsupport.tier.SlowTest;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@SlowTest
class UnboundKeysTest extends ConfigApplications {

    private static final String IMPORT = "--spring.config.import=sync:";

    private static List<String> unbound(App app, String profile, String... lines) {
        Map<String, String> values = new LinkedHashMap<>();
        for (String line : lines) {
            values.put(line.substring(0, line.indexOf('=')), line.substring(line.indexOf('=') + 1));
        }
        ConfigDocument document = new ConfigDocument(profile, 1, values, "", "", Instant.EPOCH);
        return app.bean(StartupValidator.class).binder().unboundKeys(profile, new ConfigSnapshot(List.of(document)));
    }

    @Test
    void keysAreBoundByTypesInjectionLoggingAndPlaceholders() {
        App app = start(application(RemoteConfiguration.class, Greeter.class), IMPORT, "--server.port=${app.port:1}");

        assertThat(unbound(
                        app,
                        "default",
                        "pool.maxConnections=1",
                        "pool.max-conections=1",
                        "pool.hosts[0]=${app.host-name}",
                        "app.hostName=a",
                        "app.port=2",
                        "app.greeting=hi",
                        "app.greting=${app.orphan}",
                        "app.orphan=a",
                        "remote.limits.size=1",
                        "remote.limits.sise=1",
                        "logging.level.shop=info",
                        "logging.group.shop[0]=a.b"))
                .containsExactly("pool.max-conections", "app.greting", "app.orphan", "remote.limits.sise");
    }

    @Test
    void invalidAndOverriddenKeysAreNotMistakenForUnknownOnes() {
        App app = start(application(), IMPORT, "--pool.hosts=a");

        assertThat(unbound(app, "default", "pool.max-connections=many", "pool.name=b", "pool.hosts[0]=c", "pool.x=1"))
                .containsExactly("pool.x");
    }

    @Test
    void nothingBindsTheKeysOfAnInactiveProfile() {
        App app = start(application().profiles("prod"), IMPORT);

        assertThat(unbound(app, "prod", "pool.name=a")).isEmpty();
        assertThat(unbound(app, "prdo", "pool.name=a")).containsExactly("pool.name");
    }
}
