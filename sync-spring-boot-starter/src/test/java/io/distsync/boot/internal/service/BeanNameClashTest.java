package io.distsync.boot.internal.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

import io.distsync.SyncService;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ScannedGenericBeanDefinition;
import org.springframework.core.type.classreading.MetadataReader;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;

/** Tests applications whose own beans have the names of the starter's beans. */
@ExtendWith(OutputCaptureExtension.class)
class BeanNameClashTest {

    @ParameterizedTest
    @CsvSource({
        "syncService, false, local",
        "syncService, true, local",
        "syncRegistry, true, local",
        "syncBackend, true, local",
        "syncLockLifecycle, false, local",
        "syncLockLifecycle, true, local"
    })
    void componentMustBeRenamed(String name, boolean overriding, String mode, CapturedOutput output) throws Exception {
        assertComponentIsRefused(application(overriding).properties("sync.mode=" + mode), name, output);
    }

    static void assertComponentIsRefused(SpringApplicationBuilder application, String name, CapturedOutput output)
            throws IOException {
        MetadataReader component = new SimpleMetadataReaderFactory().getMetadataReader(Unrelated.class.getName());
        application.initializers(context -> ((BeanDefinitionRegistry) context)
                .registerBeanDefinition(name, new ScannedGenericBeanDefinition(component)));

        assertRefused(application, name, output);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void beanMethodMustBeRenamed(boolean overriding, CapturedOutput output) {
        assertRefused(application(overriding, WithUnrelatedBean.class), "syncService", output);
    }

    @Test
    void singletonMustBeRenamed(CapturedOutput output) {
        assertRefused(
                application(false)
                        .initializers(
                                context -> context.getBeanFactory().registerSingleton("syncService", new Unrelated())),
                "syncService",
                output);
    }

    @Test
    void replacementMayKeepTheName() {
        try (ConfigurableApplicationContext context =
                application(true, WithReplacement.class).run()) {
            assertThat(context.getBean("syncService")).isInstanceOf(SyncService.class);
        }
    }

    @Test
    void clashWithinTheApplicationKeepsTheAnalysisOfSpringBoot(CapturedOutput output) {
        assertThatRuntimeException()
                .isThrownBy(application(false, WithUnrelatedBean.class, WithReplacement.class)::run);

        assertThat(output).contains("enabling overriding").doesNotContain("Rename your bean");
    }

    private static void assertRefused(SpringApplicationBuilder application, String name, CapturedOutput output) {
        assertThatRuntimeException().isThrownBy(() -> application.run().close());

        assertThat(output)
                .contains("APPLICATION FAILED TO START", "a bean named '" + name + "'", "Rename your bean")
                .doesNotContain("enabling overriding");
    }

    static SpringApplicationBuilder application(boolean overriding, Class<?>... sources) {
        return new SpringApplicationBuilder(sources)
                .sources(Starter.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties("spring.main.allow-bean-definition-overriding=" + overriding);
    }

    @ImportAutoConfiguration({SyncAutoConfiguration.class, SyncLockAutoConfiguration.class})
    static class Starter {}

    static class Unrelated {}

    static class WithUnrelatedBean {

        @Bean
        Unrelated syncService() {
            return new Unrelated();
        }
    }

    static class WithReplacement {

        @Bean
        SyncService syncService() {
            return SyncService.using(LocalSyncBackend.create());
        }
    }
}
