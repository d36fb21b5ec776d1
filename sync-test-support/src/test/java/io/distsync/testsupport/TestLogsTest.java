package io.distsync.testsupport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Properties;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherFactory;

class TestLogsTest {

    private static final String EXAMPLES = "sync.test.logs.examples";

    private final ByteArrayOutputStream console = new ByteArrayOutputStream();

    @TempDir
    Path directory;

    @BeforeEach
    void runExamples() {
        PrintStream out = System.out;
        PrintStream err = System.err;
        Properties properties = (Properties) System.getProperties().clone();
        System.setProperty(TestLogs.DIRECTORY, directory.toString());
        System.setProperty(EXAMPLES, "true");
        LauncherConfig config = LauncherConfig.builder()
                .enableLauncherSessionListenerAutoRegistration(false)
                .addLauncherSessionListeners(new TestLogs(new PrintStream(console, true, UTF_8)))
                .build();
        try (LauncherSession session = LauncherFactory.openSession(config)) {
            session.getLauncher()
                    .execute(request()
                            .selectors(selectClass(Failing.class), selectClass(Passing.class))
                            .build());
        } finally {
            System.setProperties(properties);
            System.setOut(out);
            System.setErr(err);
        }
    }

    @Test
    void logHasTheOutputOfItsClassAndOfTheNestedClasses() {
        assertThat(log(Failing.class))
                .content()
                .containsSubsequence("outer output", "nested output", "planned failure")
                .doesNotContain("other output");
        assertThat(log(Passing.class)).content().contains("other output");
    }

    @Test
    void consoleNamesOnlyTheLogOfTheFailedClass() {
        assertThat(console.toString(UTF_8).lines()).containsExactly("Log of a failed test: " + log(Failing.class));
    }

    private Path log(Class<?> type) {
        return directory.resolve(type.getName() + ".log");
    }

    @EnabledIfSystemProperty(named = EXAMPLES, matches = "true")
    static class Failing {

        @Test
        void prints() {
            System.out.println("outer output");
        }

        @Nested
        class Inner {

            @Test
            void fails() {
                System.err.println("nested output");
                throw new AssertionError("planned failure");
            }
        }
    }

    static class Passing {

        @Test
        void prints() {
            System.out.println("other output");
        }
    }
}
