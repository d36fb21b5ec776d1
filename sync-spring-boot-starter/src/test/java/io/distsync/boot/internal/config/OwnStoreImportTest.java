package io.distsync.boot.internal.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.SlowTest;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.AdditionalAnswers;
import org.mockito.Mockito;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.MessageSource;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.StaticMessageSource;

/** Tests the import in applications that define their own backend or service. */
@ExtendWith(OutputCaptureExtension.class)
@SlowTest
class OwnStoreImportTest extends ConfigApplications {

    private static final String IMPORT = "--spring.config.import=sync:";
    private static final String OPTIONAL = "--spring.config.import=optional:sync:";

    private final SyncBackend store = LocalSyncBackend.create();

    @BeforeEach
    void storeAValue() {
        App writer = start(on(store), IMPORT);
        writer.write(writer.change("default", "pool.max-connections=50", "logging.level.shop=debug"));
    }

    @Override
    @AfterEach
    void stopApplications() {
        super.stopApplications();
        store.close();
    }

    private SpringApplicationBuilder on(Object bean, Class<?>... sources) {
        return application(sources)
                .initializers(context -> context.getBeanFactory().registerSingleton("own", bean));
    }

    @Test
    void readsTheBackendBean() {
        assertThat(start(on(store), IMPORT).bean(Pool.class).maxConnections()).isEqualTo(50);
    }

    @Test
    void readsTheServiceBean() {
        try (SyncService service = SyncService.using(store)) {
            App app = start(on(service), IMPORT);

            assertThat(app.bean(Pool.class).maxConnections()).isEqualTo(50);
            app.context().close();
        }
    }

    @Test
    void readsABackendWhoseConfigurationIsCreatedFirst() {
        App app = start(on(new Holder(store), WithEarlyBean.class), IMPORT);

        assertThat(app.bean(Pool.class).maxConnections()).isEqualTo(50);
    }

    @Test
    void unreachableBackendFailsOnlyAMandatoryImport(CapturedOutput output) {
        SyncBackend silent = Mockito.mock(SyncBackend.class, Mockito.RETURNS_MOCKS);
        Mockito.when(silent.info()).thenReturn(BackendInfo.of("silent"));
        Mockito.when(silent.read(Mockito.any(), Mockito.any())).thenReturn(new CompletableFuture<>());
        String impatient = "--sync.config.import-timeout=10ms";

        assertThatThrownBy(() -> start(on(silent), IMPORT, impatient))
                .hasStackTraceContaining("Could not import the configuration of 'orders'");
        assertThat(start(on(silent), OPTIONAL, impatient).bean(Pool.class).maxConnections())
                .isEqualTo(10);
        assertThat(output).contains("until the store responds");
    }

    @ParameterizedTest
    @ValueSource(classes = {WithValue.class, WithCondition.class, WithProperties.class})
    void keyThatWasReadBeforeTheBackendExistedIsReported(Class<?> source, CapturedOutput output) {
        assertThatThrownBy(() -> start(on(new Holder(store), source), IMPORT))
                .hasStackTraceContaining("has read [pool.max-connections] before the import");

        start(on(new Holder(store), source), OPTIONAL);
        assertThat(output).contains("Only that reader keeps the earlier values");
    }

    /** The first read loads classes until its caller has given up, as a driver does on a busy processor. */
    @Test
    @FullBuildTest
    void classLoadingDoesNotCountAgainstTheTimeout() {
        SyncBackend cold = Mockito.mock(SyncBackend.class, AdditionalAnswers.delegatesTo(store));
        Mockito.doAnswer(call -> {
                    long end = System.nanoTime() + Duration.ofMillis(1_500).toNanos();
                    while (System.nanoTime() - end < 0) {
                        Proxy.newProxyInstance(
                                new ClassLoader() {}, new Class<?>[] {Runnable.class}, (proxy, method, values) -> null);
                    }
                    return new CompletableFuture<>();
                })
                .doAnswer(AdditionalAnswers.delegatesTo(store))
                .when(cold)
                .read(Mockito.any(), Mockito.any());

        App app = start(on(cold), OPTIONAL, "--sync.config.import-timeout=1s");

        assertThat(app.bean(Pool.class).maxConnections()).isEqualTo(50);
    }

    record Holder(SyncBackend backend) {}

    static class WithBackend {

        @Bean(destroyMethod = "")
        SyncBackend backend(Holder holder) {
            return holder.backend();
        }
    }

    static class WithEarlyBean extends WithBackend {

        @Bean
        MessageSource messageSource() {
            return new StaticMessageSource();
        }
    }

    static class WithValue extends WithBackend {

        @Value("${pool.max-connections:10}")
        int maxConnections;
    }

    static class WithProperties extends WithBackend {

        WithProperties(Pool unused) {}
    }

    static class WithCondition extends WithBackend {

        @Bean
        @ConditionalOnProperty("pool.max-connections")
        Object feature() {
            return new Object();
        }
    }
}
