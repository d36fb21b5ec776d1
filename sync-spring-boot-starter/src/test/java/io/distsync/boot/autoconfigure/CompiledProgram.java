package io.distsync.boot.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.tier.Machine;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compiles and runs a test resource in other JVMs, with jars that {@code -Pfull} keeps off the class path of the tests. */
public final class CompiledProgram {

    private final Path directory;
    private final String classPath;

    private CompiledProgram(String tool, Path directory) throws IOException {
        this.directory = directory;
        Machine.assume(Files.isDirectory(Path.of("target", tool)), "the profile 'full' copies " + tool);
        try (Stream<Path> jars = Files.list(Path.of("target", tool))) {
            classPath = Stream.concat(Stream.of(directory, System.getProperty("java.class.path")), jars)
                    .map(Object::toString)
                    .collect(Collectors.joining(File.pathSeparator));
        }
    }

    /** Returns the output of a Kotlin program. */
    public static String runKotlin(String name, Path directory) throws Exception {
        return compileKotlin(name, directory).run(name + "Kt");
    }

    /** Compiles with the names of parameters, as Spring Boot's build plugins do. */
    public static CompiledProgram compileKotlin(String name, Path directory) throws Exception {
        CompiledProgram program = new CompiledProgram("kotlin", directory);
        program.run(
                "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler",
                "-no-stdlib",
                "-java-parameters",
                "-jvm-target",
                "17",
                "-cp",
                program.classPath,
                "-d",
                directory.toString(),
                "src/test/resources/kotlin/" + name + ".kt");
        return program;
    }

    /** Returns the output of a program that uses Lombok with the given {@code lombok.config}. */
    static String runLombok(String name, String config, Path directory) throws Exception {
        CompiledProgram program = new CompiledProgram("lombok", directory);
        Files.writeString(directory.resolve("lombok.config"), config);
        Path source =
                Files.copy(Path.of("src/test/resources/lombok", name + ".java"), directory.resolve(name + ".java"));
        program.run("com.sun.tools.javac.Main", "-parameters", "-processorpath", program.classPath, source.toString());
        return program.run(name);
    }

    public String run(String... arguments) throws Exception {
        return java(classPath, arguments);
    }

    /** Runs the program with the core and the starter of a release. */
    public String runOn(String version, String... arguments) throws Exception {
        Release release = new Release(version);
        String released = String.join(
                File.pathSeparator, release.location(Library.STARTER).toString(), release.classPath());
        return java(classPath.replace(System.getProperty("java.class.path"), released), arguments);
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
