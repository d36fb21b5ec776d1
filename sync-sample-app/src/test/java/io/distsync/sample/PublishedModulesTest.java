package io.distsync.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.backend.jdbc.JdbcSyncBackend;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.boot.SyncListener;
import io.distsync.lock.LockOptions;
import io.distsync.testsupport.tier.Machine;
import java.io.File;
import java.io.StringWriter;
import java.lang.module.Configuration;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.lang.module.ResolvedModule;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the library's jars as Java modules. The tests are skipped if the build has not packaged the jars. */
class PublishedModulesTest {

    private static final String CORE = "io.distsync";
    private static final String STARTER = "io.distsync.boot";

    private final Path core = locationOf(SyncService.class);
    private final Path starter = locationOf(SyncListener.class);
    private final List<Path> jars = List.of(
            core,
            starter,
            locationOf(LockOptions.class),
            locationOf(RaftSyncBackend.class),
            locationOf(JdbcSyncBackend.class));

    @BeforeEach
    void assumeJarsExist() {
        Machine.assume(jars.stream().allMatch(Files::isRegularFile), "the jars are not built");
    }

    @Test
    void eachJarHasItsModuleNameAndItsOwnPackages() {
        List<ModuleDescriptor> modules =
                jars.stream().map(PublishedModulesTest::descriptor).toList();

        assertThat(modules)
                .extracting(ModuleDescriptor::name)
                .containsExactly(
                        CORE, STARTER, "io.distsync.recipes", "io.distsync.backend.raft", "io.distsync.backend.jdbc");
        assertThat(modules).flatExtracting(ModuleDescriptor::packages).doesNotHaveDuplicates();
    }

    /** Module resolution fails if two modules contain the same package. */
    @Test
    void applicationModuleCanRequireBothModules(@TempDir Path directory) throws Exception {
        Path module = Files.writeString(
                directory.resolve("module-info.java"),
                "module application { requires " + CORE + "; requires " + STARTER + "; }");
        Path type = Files.writeString(
                directory.resolve("Uses.java"),
                "package application; record Uses(io.distsync.SyncService service, io.distsync.boot.SyncListenerRegistry listeners) {}");
        Path classes = Files.createDirectories(directory.resolve("classes"));

        assertThat(compile(classes, module, type)).isEmpty();
        Configuration resolved = ModuleLayer.boot()
                .configuration()
                .resolve(ModuleFinder.of(core, starter, classes), ModuleFinder.of(), Set.of("application"));
        assertThat(resolved.modules())
                .extracting(ResolvedModule::name)
                .containsExactlyInAnyOrder("application", CORE, STARTER);
    }

    /** Compiles the sources and returns the diagnostics, or an empty string on success. */
    private String compile(Path classes, Path... sources) throws Exception {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        StringWriter diagnostics = new StringWriter();
        try (StandardJavaFileManager files =
                compiler.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8)) {
            List<String> options = List.of(
                    "-proc:none", "-nowarn", "-p", core + File.pathSeparator + starter, "-d", classes.toString());
            boolean compiled = compiler.getTask(
                            diagnostics, files, null, options, null, files.getJavaFileObjects(sources))
                    .call();
            return compiled ? "" : diagnostics.toString();
        }
    }

    private static ModuleDescriptor descriptor(Path jar) {
        return ModuleFinder.of(jar).findAll().stream()
                .map(ModuleReference::descriptor)
                .findFirst()
                .orElseThrow();
    }

    private static Path locationOf(Class<?> type) {
        return Path.of(URI.create(
                type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }
}
