package io.distsync.boot.internal.config;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.ulisesbocchio.jasyptspringboot.EncryptablePropertySourceConverter;
import com.ulisesbocchio.jasyptspringboot.annotation.EnableEncryptableProperties;
import io.distsync.boot.internal.config.LogLevelsTest.SlowRebinder;
import io.distsync.config.InvalidConfigException;
import io.distsync.config.SyncConfig;
import io.distsync.testsupport.tier.Machine;
import io.distsync.testsupport.tier.SlowTest;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jasypt.encryption.StringEncryptor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.util.ClassUtils;

/** Libraries such as Jasypt replace each property source with a wrapper that changes its values. */
@SlowTest
class WrappedSourcesTest extends ConfigApplications {

    /** Spring Boot 4.2 has removed this type. */
    private static final String NEEDED_BY_JASYPT = "org.springframework.boot.env.EnvironmentPostProcessor";

    private static final String IMPORT = "--spring.config.import=sync:";
    private static final String[] JASYPT = {
        IMPORT, "--jasypt.encryptor.password=key", "--jasypt.encryptor.key-obtention-iterations=1"
    };

    @EnableEncryptableProperties
    static class WithJasypt {}

    static void assumeJasyptRuns() {
        Machine.assume(ClassUtils.isPresent(NEEDED_BY_JASYPT, null), "Jasypt does not run on this Spring Boot");
    }

    private SpringApplicationBuilder withJasypt() {
        assumeJasyptRuns();
        return application(WithJasypt.class);
    }

    @Test
    void jasyptDecryptsEachChange() {
        App app = start(withJasypt().profiles("prod"), JASYPT);

        app.set("pool.name=" + encrypt(app, "first"), "pool.max-connections=" + encrypt(app, "7"));
        assertThat(app.pool().name()).isEqualTo("first");
        assertThat(app.pool().maxConnections()).isEqualTo(7);

        app.write(app.change("prod", "pool.name=" + encrypt(app, "second"), "pool.hosts[0]=${pool.name}"));
        assertThat(app.pool().hosts()).containsExactly("second");
        assertThat(app.context().getEnvironment().getProperty("pool.name")).isEqualTo("second");
    }

    @Test
    void valueThatJasyptCannotDecryptOrThatDoesNotBindIsRefused() {
        App app = start(withJasypt(), JASYPT);
        app.set("pool.name=" + encrypt(app, "valid"));

        for (String value : new String[] {"ENC(hunter2)", encrypt(app, "hunter2 x")}) {
            assertThatThrownBy(() -> app.set("pool.name=" + value))
                    .isInstanceOf(InvalidConfigException.class)
                    .hasMessageNotContaining("hunter2");
            assertThat(app.context().getEnvironment().getProperty("pool.name")).isEqualTo("valid");
        }
    }

    @Test
    void referenceCanChangeItsDirectionUnderJasypt() {
        App app = start(withJasypt(), JASYPT);
        app.set("pool.name=a", "pool.hosts=${pool.name}");

        app.set("pool.name=${pool.hosts}", "pool.hosts=b");

        assertThat(app.pool().name()).isEqualTo("b");
    }

    @Test
    void wrapperThatReadsTheMapOfTheSourceApplies() {
        App app = start(application(), IMPORT);
        wrap(app.context(), source -> new MapPropertySource(source.getName(), source.getSource()) {
            @Override
            public @Nullable Object getProperty(String key) {
                return super.getProperty(key) instanceof String text ? text.toUpperCase(Locale.ROOT) : null;
            }
        });

        app.set("pool.name=quiet");

        assertThat(app.pool().name()).isEqualTo("QUIET");
    }

    @Test
    void valueThatACopyOfTheSourceHasTransformedCannotChange() {
        App app = start(application(), IMPORT);
        app.set("pool.name=secret:a", "pool.max-connections=1");
        wrap(app.context(), source -> {
            Map<String, Object> copy = new HashMap<>(source.getSource());
            copy.put("pool.name", "a");
            return new MapPropertySource(source.getName(), copy);
        });

        app.set("pool.max-connections=2");

        assertThat(app.pool().maxConnections()).isEqualTo(2);
        assertThat(app.pool().name()).isEqualTo("a");
        assertThatThrownBy(() -> app.set("pool.name=secret:b")).hasMessageContainingAll("pool.name", "restart");
    }

    @Test
    void lateWrapperDoesNotBringBackAnOlderVersion() {
        App app = start(withJasypt().sources(SlowRebinder.class).properties("sync.config.publish-event=true"), JASYPT);
        MutablePropertySources sources = app.context().getEnvironment().getPropertySources();
        AtomicBoolean replaced = new AtomicBoolean();
        app.bean(SlowRebinder.class).action = () -> {
            PropertySource<?> read = Objects.requireNonNull(sources.get("sync:orders/default"));
            app.set("pool.name=second");
            sources.replace(
                    read.getName(),
                    app.bean(EncryptablePropertySourceConverter.class).makeEncryptable(read));
            replaced.set(true);
        };

        app.bean(SyncConfig.class).write(app.change("default", "pool.name=first"));

        eventually()
                .until(() -> replaced.get()
                        && "second".equals(app.context().getEnvironment().getProperty("pool.name")));
    }

    private static void wrap(ConfigurableApplicationContext context, UnaryOperator<MapPropertySource> wrapper) {
        MutablePropertySources sources = context.getEnvironment().getPropertySources();
        sources.stream()
                .filter(source -> source.getName().startsWith("sync:"))
                .forEach(source -> sources.replace(source.getName(), wrapper.apply((MapPropertySource) source)));
    }

    private static String encrypt(App app, String text) {
        return "ENC(" + app.bean(StringEncryptor.class).encrypt(text) + ")";
    }
}
