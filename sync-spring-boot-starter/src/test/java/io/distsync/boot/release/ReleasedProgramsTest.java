package io.distsync.boot.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.released.DrainingWorkers;
import com.example.released.Program;
import com.example.released.SlowListener;
import com.example.released.SlowLoad;
import com.example.released.StateMethods;
import com.example.released.Transcript;
import io.distsync.backend.faults.Release;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.util.ClassUtils;

/**
 * Runs the same classes of each {@link Program} on published releases and on this build, and compares what a user can observe. The output of each run
 * stays in {@code target/released-programs}.
 */
@ServerTest
class ReleasedProgramsTest {

    /** The only differences that may exist. Each one replaces a wrong result of a release. */
    private static final List<Correction> CORRECTIONS = List.of(
            new Correction(
                    SlowListener.class,
                    "0.3.0",
                    List.of("slow: 2 calls, 1 resets"),
                    List.of("slow: has 750", "slow: 1501 calls, 0 resets"),
                    "A listener of every change skipped to the present once it lagged by 1,024 changes."),
            new Correction(
                    SlowLoad.class,
                    "0.4.0",
                    List.of("event: REFUSING_TRAFFIC"),
                    List.of(),
                    "A slow load published the event at which applications stop their work."),
            new Correction(
                    DrainingWorkers.class,
                    "0.3.0",
                    List.of("readiness: after the start ACCEPTING_TRAFFIC"),
                    List.of("readiness: after the start REFUSING_TRAFFIC"),
                    "A node was ready before its listeners had their contents."),
            new Correction(
                    DrainingWorkers.class,
                    "0.3.0",
                    List.of("event: ACCEPTING_TRAFFIC"),
                    List.of("event: ACCEPTING_TRAFFIC", "event: ACCEPTING_TRAFFIC"),
                    "No event announced that the listeners had their contents."));

    private static final String SOURCES = "sync-spring-boot-starter/src/test/java/com/example/released";
    private static final String WAITS = "sync-test-kit/src/main/java/io/distsync/testsupport/wait/Waits.java";

    private static final Map<Release, Path> compiled = new HashMap<>();

    @TempDir
    private static Path directory;

    private final List<ProgramRun> runs = new ArrayList<>();

    /** Replaces consecutive lines in the transcript of a program on a release. */
    private record Correction(Class<?> program, String release, List<String> wrong, List<String> right, String reason) {

        void applyTo(List<String> transcript) {
            int start = Collections.indexOfSubList(transcript, wrong);
            assertThat(start).as("position of %s in %s", this, transcript).isNotNegative();
            transcript.subList(start, start + wrong.size()).clear();
            transcript.addAll(start, right);
        }
    }

    /** A JVM starts in about half the time if it maps the classes of Spring and Lettuce from an archive. */
    @BeforeAll
    static void archiveLibraries() throws IOException, InterruptedException {
        Class<?> typical = StateMethods.class;
        Path classList = directory.resolve("classes.txt");
        try (ProgramRun run = new ProgramRun(
                typical, classesOf(typical), releasesOf(typical).get(0), "-XX:DumpLoadedClassList=" + classList)) {
            run.awaitTranscript();
        }
        ProgramRun.archiveLibraries(classList, archive());
    }

    @AfterEach
    void endRuns() {
        runs.forEach(ProgramRun::close);
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("programsOfThePreviousRelease")
    void programBehavesAsOnThePreviousRelease(Class<?> program) throws IOException, InterruptedException {
        compare(program, List.of(Release.previous()));
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("programsOfEarlierReleases")
    @FullBuildTest
    void programBehavesAsOnItsEarlierReleases(Class<?> program) throws IOException, InterruptedException {
        compare(program, earlierReleasesOf(program));
    }

    private void compare(Class<?> program, List<Release> releases) throws IOException, InterruptedException {
        ProgramRun current = start(program, Release.current());
        List<ProgramRun> released = new ArrayList<>();
        for (Release release : releases) {
            released.add(start(program, release));
        }
        Map<Release, List<String>> references = new LinkedHashMap<>();
        for (ProgramRun run : released) {
            references.put(run.release(), corrected(program, run.release(), run.awaitTranscript()));
        }
        List<String> transcript = current.awaitTranscript();
        references.forEach((release, reference) -> assertThat(transcript)
                .as("%s on this build, compared with %s", program.getSimpleName(), release)
                .containsExactlyElementsOf(reference));
    }

    @Test
    void everyCorrectionChangesAComparedTranscript() {
        for (Correction correction : CORRECTIONS) {
            assertThat(releasesOf(correction.program()))
                    .as(correction.reason())
                    .contains(new Release(correction.release()));
            assertThat(correction.wrong()).as(correction.reason()).isNotEmpty().isNotEqualTo(correction.right());
        }
    }

    /** Without this check, a new release would leave the comparison with the previous release empty. */
    @Test
    void programOfSeveralReleasesNamesThePreviousOne() {
        assertThat(programs().map(ReleasedProgramsTest::releasesOf).filter(releases -> releases.size() > 1))
                .isNotEmpty()
                .allSatisfy(releases -> assertThat(releases).endsWith(Release.previous()));
    }

    private ProgramRun start(Class<?> program, Release release) throws IOException {
        ProgramRun run = new ProgramRun(program, classesOf(program), release, "-XX:SharedArchiveFile=" + archive());
        runs.add(run);
        return run;
    }

    private static List<String> corrected(Class<?> program, Release release, List<String> transcript) {
        List<String> lines = new ArrayList<>(transcript);
        CORRECTIONS.stream()
                .filter(correction ->
                        correction.program() == program && correction.release().equals(release.name()))
                .forEach(correction -> correction.applyTo(lines));
        return lines;
    }

    static Stream<Named<Class<?>>> programsOfThePreviousRelease() {
        return namedPrograms(program -> releasesOf(program).contains(Release.previous()));
    }

    static Stream<Named<Class<?>>> programsOfEarlierReleases() {
        return namedPrograms(program -> !earlierReleasesOf(program).isEmpty());
    }

    private static Stream<Named<Class<?>>> namedPrograms(Predicate<Class<?>> condition) {
        return programs()
                .filter(condition)
                .filter(program -> program.getSimpleName().matches(System.getProperty("sync.test.programs", ".*")))
                .map(program -> Named.of(program.getSimpleName(), program));
    }

    private static Stream<Class<?>> programs() {
        return Repository.files(SOURCES, ".java").stream()
                .map(file -> file.getFileName().toString().replace(".java", ""))
                .sorted()
                .<Class<?>>map(name -> ClassUtils.resolveClassName(Program.class.getPackageName() + "." + name, null))
                .filter(type -> type.isAnnotationPresent(Program.class));
    }

    private static List<Release> releasesOf(Class<?> program) {
        return Stream.of(program.getAnnotation(Program.class).releases())
                .map(Release::new)
                .toList();
    }

    private static List<Release> earlierReleasesOf(Class<?> program) {
        return releasesOf(program).stream()
                .filter(release -> !release.equals(Release.previous()))
                .toList();
    }

    private static Path archive() {
        return directory.resolve("libraries.jsa");
    }

    private static Path classesOf(Class<?> program) {
        return compiled.computeIfAbsent(releasesOf(program).get(0), ReleasedProgramsTest::compileFor);
    }

    /** Compiles the programs of a release against its jars, so that a run on this build also checks binary compatibility. */
    private static Path compileFor(Release release) {
        Path classes = directory.resolve(release.name());
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-parameters", "-encoding", "UTF-8"));
        arguments.addAll(List.of("-d", classes.toString(), "-cp", ProgramRun.classPath(release, true)));
        arguments.add(Repository.root().resolve(WAITS).toString());
        Stream.concat(
                        Stream.of(Program.class, Transcript.class),
                        programs().filter(program -> releasesOf(program).get(0).equals(release)))
                .map(type -> Repository.root().resolve(SOURCES).resolve(type.getSimpleName() + ".java"))
                .forEach(source -> arguments.add(source.toString()));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int status = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertThat(status).as(errors.toString(StandardCharsets.UTF_8)).isZero();
        return classes;
    }
}
