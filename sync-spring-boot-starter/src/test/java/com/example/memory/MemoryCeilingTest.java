package com.example.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.boot.SyncListener;
import io.distsync.lock.SyncLocks;
import io.distsync.testsupport.ChildJvm;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import io.distsync.testsupport.wait.Waits;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Limits the heap that applications retain, including Spring's own objects, and the memory that they leave in Redis. Each
 * ceiling is a little above the measured size, so that a second copy of a large map exceeds it.
 */
@ServerTest
@FullBuildTest
class MemoryCeilingTest {

    /** The jars of an application with the Redis starter, and of {@code Waits}. Only the classes of an unpackaged core need Caffeine. */
    private static final String LIBRARIES = jars(
            "spring-(core|beans|context|aop|expression|tx|data-(commons|keyvalue|redis))-\\d.*"
                    + "|spring-boot(-autoconfigure|-data-commons|-data-redis|-jackson)?-\\d.*"
                    + "|(jspecify|commons-logging|slf4j-api|logback|micrometer-(commons|observation)|caffeine|awaitility|hamcrest)-.*"
                    + "|(jackson-(annotations|(core|databind)-3)|lettuce|netty|redis-authx|reactor-core|reactive-streams).*");

    private static final String WEB_LIBRARIES = jars("(spring-web(mvc)?|tomcat-embed-core|jakarta.annotation-api)-.*"
            + "|spring-boot-(webmvc|servlet|tomcat|web-server|http-converter)-\\d.*");

    /** Exceeds the waits of an application, whose own failure says more. */
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private static final double MEBIBYTE = 1 << 20;

    @AutoClose
    private final RedisServer redis = RedisServer.start(Durability.NONE);

    @ParameterizedTest(name = "{0}")
    @CsvSource(textBlock = """
            # application,  web,   heap, retained heap, Redis (all in MiB)
            SmallState,     false,   64,            19,     3
            BrowserStream,  true,    64,            23,     3
            LargeReplica,   false,   80,            42,    36
            SharedLargeMap, false,   80,            45,    31
            OneLargeEntry,  false,   64,            24,    36
            SmallPrefix,    false,  256,            19,   140
            HeavyStates,    false,  256,            45,    10
            """)
    void applicationStaysWithinItsCeilings(
            String application, boolean web, int heap, int heapCeiling, int redisCeiling, @TempDir Path directory)
            throws IOException, InterruptedException {
        long emptyRedis = redisMemory();

        String output = run(command(application, web, heap), directory.resolve("output"));

        double retained = output.lines()
                        .filter(line -> line.startsWith(Measurement.RETAINED))
                        .mapToLong(line -> Long.parseLong(line.substring(Measurement.RETAINED.length())))
                        .max()
                        .orElseThrow()
                / MEBIBYTE;
        double stored = (redisMemory() - emptyRedis) / MEBIBYTE;
        System.out.printf("%s retains %.1f MiB of heap and %.1f MiB in Redis%n", application, retained, stored);
        assertThat(retained).as("MiB of retained heap").isLessThan(heapCeiling);
        assertThat(stored).as("MiB in Redis").isLessThan(redisCeiling);
    }

    private List<String> command(String application, boolean web, int heap) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ChildJvm.shortLived(heap));
        command.addAll(List.of(
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:MarkSweepDeadRatio=0", // Otherwise, a full collection may leave garbage in place.
                "-Dorg.springframework.boot.logging.LoggingSystem=none",
                "-Dio.lettuce.core.jfr=false",
                "-Dio.netty.jfr.enabled=false",
                "-Dserver.address=127.0.0.1",
                "-Dserver.port=0",
                "-Dspring.data.redis.repositories.enabled=false",
                "-Dspring.data.redis.connect-timeout=60s",
                "-Dspring.data.redis.url=" + redis.uri(),
                "-Dsync.mode=redis",
                "-Dsync.timeout=60s",
                "-Dsync.heartbeat=60s", // A large transfer on a busy machine delays the heartbeats.
                "-Dsync.lifecycle.load-wait=60s",
                "-cp",
                classPath(web),
                Measurement.class.getName(),
                getClass().getPackageName() + "." + application));
        return command;
    }

    private static String run(List<String> command, Path output) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean succeeded = process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS) && process.exitValue() == 0;
            assertThat(succeeded).as(Files.readString(output)).isTrue();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }

    private static String classPath(boolean web) {
        Stream<String> modules = Stream.of(
                        SyncService.class, SyncLocks.class, SyncListener.class, Waits.class, Measurement.class)
                .map(type -> Path.of(URI.create(type.getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toString()))
                        .toString());
        return Stream.concat(web ? Stream.of(LIBRARIES, WEB_LIBRARIES) : Stream.of(LIBRARIES), modules)
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static String jars(String names) {
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(entry -> new File(entry).getName().matches(names))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Omits the surplus of the logs, which ends after 30 seconds and yields to other data (F63). */
    private long redisMemory() {
        String surplus =
                "local key = redis.call('KEYS', '*keys:{#surplus}')[1] return -(key and redis.call('ZSCORE', key, ' ') or 0)";
        long surplusBytes = Long.parseLong(String.valueOf(redis.call("EVAL", surplus, "0")));
        String info = String.valueOf(redis.call("INFO", "memory"));
        return Long.parseLong(info.replaceFirst("(?s).*\\bused_memory:(\\d+).*", "$1")) - surplusBytes;
    }
}
