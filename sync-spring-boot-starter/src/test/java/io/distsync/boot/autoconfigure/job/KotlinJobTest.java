package io.distsync.boot.autoconfigure.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.Machine;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs Kotlin beans in other JVMs, because Spring detects Kotlin once for each class path. */
@FullBuildTest
class KotlinJobTest {

    private static final Path JARS = Path.of("target/kotlin");

    @TempDir
    Path directory;

    @Test
    @DisplayName("J22: an attempt ends with its suspending function, and a time limit cancels the coroutine")
    void suspendingFunctionsAreAwaited() throws Exception {
        Machine.assume(Files.isDirectory(JARS), "the profile 'full' copies Kotlin");
        String classPath;
        try (Stream<Path> jars = Files.list(JARS)) {
            classPath = Stream.concat(Stream.of(directory, System.getProperty("java.class.path")), jars)
                    .map(Object::toString)
                    .collect(Collectors.joining(File.pathSeparator));
        }
        java(
                classPath,
                "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler",
                "-no-stdlib",
                "-jvm-target",
                "17",
                "-cp",
                classPath,
                "-d",
                directory.toString(),
                "src/test/resources/kotlin/Jobs.kt");

        assertThat(java(classPath, "JobsKt"))
                .contains(
                        "[private] SUCCEEDED",
                        "[repeated] SUCCEEDED",
                        "[failing] FAILED java.io.IOException: no mail",
                        "[flow] SKIPPED collected",
                        "[slow] TIMED_OUT",
                        "[proxied] SKIPPED resumed",
                        "[proxied-failing] FAILED java.io.IOException: no mail");
    }

    private String java(String classPath, String... arguments) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ChildJvm.shortLived(512));
        command.addAll(List.of("-cp", classPath));
        command.addAll(List.of(arguments));
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as(Files.readString(output)).isZero();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
