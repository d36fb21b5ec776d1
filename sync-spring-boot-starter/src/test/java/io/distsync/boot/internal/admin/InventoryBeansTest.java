package io.distsync.boot.internal.admin;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.SyncService;
import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.SyncAdmin;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.admin.SyncAdminAutoConfiguration;
import io.distsync.boot.internal.admin.declared.DeclaredLimit;
import io.distsync.boot.test.SyncTestAutoConfiguration;
import io.distsync.boot.test.SyncTestStore;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ApplicationContext;

/** Tests what the starter adds to the kinds of the core. */
class InventoryBeansTest {

    private static final String EXPOSED = "management.endpoints.web.exposure.include=syncadmin";

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncAdminAutoConfiguration.class))
            .withInitializer(
                    context -> context.getEnvironment().setConversionService(new ApplicationConversionService()));

    @Test
    void nodeWritesNothingUnlessTheEndpointIsExposed() {
        runner.run(context -> {
            assertThat(context).doesNotHaveBean(NodeLifecycle.class);
            assertThat(context.getBean(SyncAdmin.class).kinds()).contains("nodes", "topics", "projections");
            assertThat(list(context, "topics")).isEmpty();
        });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void entryOfANodeIsNoWorkOfTheApplication(CapturedOutput output) {
        runner.withPropertyValues(EXPOSED).run(context -> {
            eventually().until(() -> list(context, "nodes").size() == 1);

            assertThat(context.getBean(SyncService.class).status().topics()).isEmpty();
            assertThat(output).doesNotContain("sync.mode is not set");
        });
    }

    @Test
    void nodeStaysListedAcrossTheResetBetweenTests() {
        runner.withConfiguration(AutoConfigurations.of(SyncTestAutoConfiguration.class))
                .withPropertyValues(EXPOSED)
                .run(context -> {
                    eventually().until(() -> list(context, "nodes").size() == 1);

                    context.getBean(SyncTestStore.class).reset();

                    assertThat(list(context, "nodes")).hasSize(1);
                });
    }

    @Test
    void editIsValidatedAgainstADeclaredTypeThatIsNotOpen() {
        runner.withInitializer(context -> AutoConfigurationPackages.register(
                        (BeanDefinitionRegistry) context.getBeanFactory(), DeclaredLimit.class.getPackageName()))
                .run(context -> {
                    try (SyncService other =
                            SyncService.using(context.getBean(SyncService.class).backend())) {
                        other.send(DeclaredLimit.class, new DeclaredLimit(1));
                    }
                    SyncAdmin admin = context.getBean(SyncAdmin.class);
                    Resource topic = admin.find("topics", "declared_limit", ResourceQuery.defaults())
                            .orElseThrow();
                    Action edit = Action.of("topics", topic, topic.actions().get(0))
                            .withArgument("value", "{\"requests\":2,\"reqests\":3}");

                    assertThatIllegalArgumentException()
                            .isThrownBy(() -> admin.perform(edit, "ada", ""))
                            .withMessageContaining("reqests");
                });
    }

    private static List<Resource> list(ApplicationContext context, String kind) {
        return context.getBean(SyncAdmin.class)
                .list(kind, ResourceQuery.defaults())
                .resources();
    }
}
