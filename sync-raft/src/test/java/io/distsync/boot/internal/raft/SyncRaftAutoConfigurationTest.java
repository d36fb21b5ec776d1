package io.distsync.boot.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.raft.SyncRaftAutoConfiguration;
import io.distsync.boot.test.SyncTestAutoConfiguration;
import io.distsync.testsupport.tier.SlowTest;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests the conditions and the settings that fail before a member starts. */
@SlowTest
class SyncRaftAutoConfigurationTest {

    @TempDir
    Path directory;

    private ApplicationContextRunner raft() {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncRaftAutoConfiguration.class))
                .withPropertyValues("sync.mode=raft", "sync.raft.directory=" + directory);
    }

    /** Returns the description and the action that the failure analysis shows. */
    static String analysis(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof SyncConfigurationException explained) {
                return explained.getMessage() + "\n" + explained.action();
            }
        }
        throw new AssertionError("no failure analysis", failure);
    }

    @AfterEach
    void nothingWasWritten() {
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void otherModesGetNoRaftBeans() {
        raft().withPropertyValues("sync.mode=local").run(context -> {
            assertThat(context).hasSingleBean(LocalSyncBackend.class).doesNotHaveBean(SyncRaftProperties.class);
            assertThat(context.getBeanDefinitionNames()).noneMatch(name -> name.startsWith("syncRaft"));
        });
    }

    @Test
    void inMemoryTestStoreReplacesTheMember() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        SyncAutoConfiguration.class, SyncRaftAutoConfiguration.class, SyncTestAutoConfiguration.class))
                .withPropertyValues("sync.mode=raft", "sync.raft.directory=" + directory)
                .run(context ->
                        assertThat(context).hasSingleBean(SyncService.class).doesNotHaveBean(RaftSyncBackend.class));
    }

    @Test
    void moduleFailsTheStartWithoutAMode() {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class))
                .run(context ->
                        assertThat(analysis(context.getStartupFailure())).contains("sync-raft is on the class path"));
    }

    @Test
    void missingModuleIsNamed() {
        raft().withClassLoader(new FilteredClassLoader("org.apache.ratis"))
                .run(context -> assertThat(analysis(context.getStartupFailure()))
                        .contains("Add the dependency io.distsync:sync-raft"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sync.raft.members            | localhost:1                 | name=host:port
            sync.raft.members            | a=localhost:1,a=localhost:2 | each name once
            sync.raft.members            | a=localhost                 | host:port
            sync.raft.members            | a=localhost:1               | sync.raft.name
            sync.raft.name               | a/b                         | a/b
            sync.raft.cluster            | a b                         | a b
            sync.raft.bind-address       | localhost:99999             | 99999
            sync.raft.listener-address   | localhost:1                 | needs members
            sync.raft.election-timeout   | 1ms                         | from 50
            sync.raft.request-timeout    | 1ms                         | from 100
            sync.raft.snapshot-threshold | 1KB                         | from 16384
            sync.raft.max-pending        | 0                           | from 1
            sync.raft.ssl.bundle         | missing                     | spring.ssl.bundle
            sync.max-payload-size        | 9MB                         | 8388608
            """)
    void invalidValueNamesItsProperty(String property, String value, String explanation) {
        raft().withPropertyValues(property + "=" + value)
                .run(context ->
                        assertThat(analysis(context.getStartupFailure())).contains(property, explanation));
    }

    @ParameterizedTest
    @ValueSource(strings = {"sync.raft.member=a=localhost:1", "sync.raft.members.a=localhost:1"})
    void misspeltMemberListDoesNotStartASingleMember(String property) {
        raft().withPropertyValues(property)
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasRootCauseInstanceOf(UnboundConfigurationPropertiesException.class));
    }
}
