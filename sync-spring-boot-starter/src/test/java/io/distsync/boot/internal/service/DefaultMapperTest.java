package io.distsync.boot.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.LoggedEvents;
import io.distsync.boot.autoconfigure.CompiledProgram;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.codec.Codec;
import io.distsync.codec.JacksonCodec;
import io.distsync.testsupport.ReleasedJars;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** Tests the mapper that the codec gets from an application with and without a {@code JsonMapper} bean. */
class DefaultMapperTest {

    private static final String IGNORED = "sync.startup.json_modules_ignored";

    @RegisterExtension
    final LoggedEvents logged = new LoggedEvents();

    @TempDir
    Path directory;

    private final ApplicationContextRunner worker = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class));

    /** A module that the service loader finds. */
    public static final class LongsAsText extends SimpleModule {
        private static final long serialVersionUID = 1L;

        public LongsAsText() {
            addSerializer(Long.class, ToStringSerializer.instance);
        }
    }

    @Test
    void otherModulesAreReportedAndLeaveTheStoredFormAlone() throws IOException {
        Path services = Files.createDirectories(directory.resolve("META-INF/services"));
        Files.writeString(services.resolve(JacksonModule.class.getName()), LongsAsText.class.getName());
        try (URLClassLoader classes = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            ApplicationContextRunner withModule = worker.withClassLoader(classes);
            worker.run(context -> {});
            withModule.withBean(Codec.class, JacksonCodec::create).run(context -> {});
            withModule
                    .withPropertyValues("spring.jackson.find-and-add-modules=false")
                    .run(context -> {});
            assertThat(logged.of(IGNORED)).isEmpty();

            withModule.run(context -> assertThat(
                            context.getBean(Codec.class).format(Long.class).encode(5L))
                    .containsExactly('5'));
        }

        assertThat(logged.of(IGNORED))
                .singleElement()
                .asString()
                .contains(LongsAsText.class.getName(), "spring-boot-starter-jackson");
    }

    record Counted(String name, long count) {
        static final AtomicInteger CREATED = new AtomicInteger();

        Counted {
            CREATED.incrementAndGet();
        }
    }

    @Test
    void plainRecordKeepsItsShortcutOnSpringBootsMapper() {
        worker.withConfiguration(AutoConfigurations.of(JacksonAutoConfiguration.class))
                .run(context -> {
                    var format = context.getBean(Codec.class).format(Counted.class);
                    Counted value = new Counted("a", 1);
                    Counted.CREATED.set(0);

                    format.encode(value);
                    format.encode(value);

                    assertThat(Counted.CREATED).hasValue(1);
                });
    }

    @Test
    @FullBuildTest
    void kotlinWorkerReadsTheValuesOfRelease060AndSharesItsOwn() throws Exception {
        CompiledProgram program = CompiledProgram.compileKotlin("Workers", directory);
        String values = directory.toString();

        assertThat(program.runOn("0.6.0", "WorkersKt", "worker", values, "old").lines())
                .contains("old Shop refused", "old Door stored", "old Closed stored");
        assertThat(program.run("WorkersKt", "web", values, "web")).doesNotContain("refused");
        assertThat(program.run("WorkersKt", "worker", values, "new").lines())
                .contains(
                        "new Shop stored",
                        "new reads Limits(name=a, max=100)",
                        "new reads old Door(isOpen=true, xCoord=7)",
                        "new reads old Closed(name=a, isOpen=false)",
                        "new reads old Gate(name=a, isOpen=true)",
                        "new reads web Shop(name=a, isOpen=true)",
                        "new reads web Door(isOpen=true, xCoord=7)",
                        "new reads web Gate(name=a, isOpen=true)")
                .noneMatch(line -> line.contains("WARN"));
        for (String reader : new String[] {
            program.runOn(ReleasedJars.previous(), "WorkersKt", "worker", values, "previous"),
            program.run("WorkersKt", "web", values, "web")
        }) {
            assertThat(reader)
                    .contains(
                            "reads new Shop(name=a, isOpen=true)",
                            "reads new Door(isOpen=true, xCoord=7)",
                            "reads new Gate(name=a, isOpen=true)",
                            "reads new Closed(name=a, isOpen=false)");
        }
    }
}
