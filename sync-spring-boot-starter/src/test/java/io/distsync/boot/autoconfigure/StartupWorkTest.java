package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.distsync.admin.ResourceKind;
import io.distsync.admin.SyncAdmin;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.util.ClassUtils;

/** Limits the work at the start of an application that uses no recipe. */
class StartupWorkTest {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(
                    AutoConfigurations.of(ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                            .filter(name -> name.startsWith("io.distsync."))
                            .map(name -> ClassUtils.resolveClassName(name, null))
                            .toArray(Class<?>[]::new)));

    @Test
    void inventoryIsCreatedOnFirstUse() {
        runner.run(context -> {
            String[] kinds = context.getBeanNamesForType(ResourceKind.class);
            assertThat(context.getBeanFactory().getSingletonNames())
                    .doesNotContain(kinds)
                    .doesNotContain("syncAdmin");

            assertThat(context.getBean(SyncAdmin.class).kinds())
                    .contains("locks")
                    .hasSizeGreaterThan(kinds.length);
        });
    }

    @ParameterizedTest
    @CsvSource({"own, false", "own, true", "syncOwnInventory, false"})
    void duplicateKindFailsTheStart(String beanName, boolean lazy) {
        ResourceKind kind = mock(ResourceKind.class);
        when(kind.name()).thenReturn("locks");

        runner.withBean(beanName, ResourceKind.class, () -> kind, definition -> definition.setLazyInit(lazy))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasRootCauseMessage("two kinds of resources are named 'locks'"));
    }

    @Test
    void blankImportDirectoryFailsTheStart() {
        runner.withPropertyValues("sync.restore.directory=")
                .run(context ->
                        assertThat(context).getFailure().hasRootCauseInstanceOf(InvalidSyncPropertyException.class));
    }
}
