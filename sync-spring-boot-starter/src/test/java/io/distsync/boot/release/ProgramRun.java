package io.distsync.boot.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.released.Program;
import com.example.released.Transcript;
import io.distsync.backend.faults.Release;
import io.distsync.backend.faults.Release.Library;
import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One run of a {@link Program} on one release, with a JVM and a Redis of its own. Closing ends both. */
final class ProgramRun implements AutoCloseable {

    /** The jars of an application with the Redis starter, and of {@code Waits}. Only the classes of an unpackaged core need Caffeine. */
    private static final String LIBRARIES = jars(
            "spring-(core|beans|context|aop|expression|tx|data-(commons|keyvalue|redis))-\\d.*"
                    + "|spring-boot(-autoconfigure|-data-commons|-data-redis|-jackson)?-\\d.*"
                    + "|(jspecify|commons-logging|slf4j-api|logback|micrometer-(commons|observation)|caffeine|awaitility|hamcrest)-.*"
                    + "|(jackson-(annotations|(core|databind)-3)|lettuce|netty|redis-authx|reactor-core|reactive-streams).*");

    private static final String WEB_LIBRARIES = jars("(spring-web(mvc)?|tomcat-embed-core|jakarta.annotation-api)-.*"
            + "|spring-boot-(webmvc|servlet|tomcat|web-server|http-converter)-\\d.*");

    private static final Path LOGS = Repository.root().resolve("sync-spring-boot-starter/target/released-programs");

    /** Exceeds the waits of a program, whose own failure says more. */
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private static final double MEBIBYTE = 1 << 20;

    private final String name;
    private final Program settings;
    private final Release release;
    private final RedisServer redis = RedisServer.start(Durability.NONE);
    private final long emptyRedis = redisMemory();
    private final Process process;

    ProgramRun(Class<?> program, Path classes, Release release, String jvmOption) throws IOException {
        this.name = program.getSimpleName() + "-" + release;
        this.settings = program.getAnnotation(Program.class);
        this.release = release;
        List<String> arguments = options();
        arguments.addAll(List.of(jvmOption, "-cp", classPath(release, settings.web()) + File.pathSeparator + classes));
        arguments.addAll(List.of(Transcript.class.getName(), program.getName()));
        this.process = startJava(name, arguments);
    }

    /** Writes a class data archive with those of the listed classes that belong to the JDK or to other libraries. */
    static void archiveLibraries(Path classList, Path archive) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(ChildJvm.shortLived(256));
        arguments.addAll(List.of("-Xshare:dump", "-XX:SharedClassListFile=" + classList));
        arguments.addAll(List.of("-XX:SharedArchiveFile=" + archive, "-cp", LIBRARIES));
        awaitSuccess("archive", startJava("archive", arguments));
    }

    /** Returns the libraries of this build that a program needs, and the core and the starter of a release. */
    static String classPath(Release release, boolean web) {
        Stream<String> libraries = web ? Stream.of(LIBRARIES, WEB_LIBRARIES) : Stream.of(LIBRARIES);
        return Stream.concat(libraries, modules(release).stream().map(Path::toString))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static String jars(String names) {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> new File(entry).getName().matches(names))
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static List<Path> modules(Release release) {
        return List.of(release.location(Library.CORE), release.location(Library.STARTER));
    }

    private List<String> options() {
        List<String> options = new ArrayList<>(ChildJvm.shortLived(settings.heap()));
        options.addAll(List.of(
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:MarkSweepDeadRatio=0", // Otherwise, a full collection may leave garbage in place.
                "-Dorg.springframework.boot.logging.LoggingSystem=none",
                "-Dio.lettuce.core.jfr=false",
                "-Dio.netty.jfr.enabled=false",
                "-Dspring.data.redis.repositories.enabled=false",
                "-Dspring.data.redis.connect-timeout=60s",
                "-Dspring.main.banner-mode=off",
                "-Dspring.data.redis.url=" + redis.uri(),
                "-Dsync.mode=" + settings.mode(),
                "-Dsync.timeout=60s"));
        if (settings.waitsForLoads()) {
            options.add("-Dsync.lifecycle.load-wait=60s");
        }
        return options;
    }

    private static Process startJava(String name, List<String> arguments) throws IOException {
        Files.createDirectories(LOGS);
        List<String> command = new ArrayList<>(arguments);
        command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log(name).toFile())
                .start();
    }

    private static void awaitSuccess(String name, Process process) throws InterruptedException {
        boolean succeeded = process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS) && process.exitValue() == 0;
        process.destroyForcibly();
        assertThat(succeeded)
                .withFailMessage(() -> name + " has failed or hangs:\n" + Repository.read(log(name)))
                .isTrue();
    }

    private static Path log(String name) {
        return LOGS.resolve(name + ".log");
    }

    Release release() {
        return release;
    }

    /** Returns the transcript, sorted by channel. Fails unless the program has succeeded on its release and within its ceilings. */
    List<String> awaitTranscript() throws InterruptedException {
        awaitSuccess(name, process);
        assertThat(output(Transcript.LOADED).map(URI::create).map(Path::of))
                .as("modules of %s", name)
                .isEqualTo(modules(release));
        checkMemory();
        List<String> transcript = output(Transcript.OBSERVED)
                .sorted(Comparator.comparing(ProgramRun::sortKey))
                .toList();
        assertThat(transcript).as(name).contains("event: ApplicationReadyEvent", "event: ContextClosedEvent");
        return transcript;
    }

    private void checkMemory() {
        double heap =
                output(Transcript.RETAINED).mapToLong(Long::parseLong).max().orElseThrow() / MEBIBYTE;
        double stored = (redisMemory() - emptyRedis) / MEBIBYTE;
        System.out.printf("%s retains %.1f MiB of heap and %.1f MiB in Redis%n", name, heap, stored);
        assertThat(heap).as("MiB of heap that %s retains", name).isLessThan(settings.retainedHeap());
        assertThat(stored).as("MiB that %s leaves in Redis", name).isLessThan(settings.redisMemory());
    }

    /** The sort is stable, so it keeps the order within each channel but that of the warnings. */
    private static String sortKey(String line) {
        return line.startsWith(Transcript.WARNINGS) ? line : line.substring(0, line.indexOf(':'));
    }

    private Stream<String> output(String prefix) {
        return Repository.read(log(name))
                .lines()
                .filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length()));
    }

    /** Omits the surplus of the logs, which ends after 30 seconds and yields to other data (F63). */
    private long redisMemory() {
        String surplus =
                "local key = redis.call('KEYS', '*keys:{#surplus}')[1] return -(key and redis.call('ZSCORE', key, ' ') or 0)";
        long surplusBytes = Long.parseLong(String.valueOf(redis.call("EVAL", surplus, "0")));
        String info = String.valueOf(redis.call("INFO", "memory"));
        return Long.parseLong(info.replaceFirst("(?s).*\\bused_memory:(\\d+).*", "$1")) - surplusBytes;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        redis.close();
    }
}
