package io.distsync.testsupport.kafka;

import io.distsync.testsupport.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.jspecify.annotations.Nullable;

/**
 * A Kafka broker in a separate JVM. It starts more slowly than {@link EmbeddedKafka}, but tests can kill and pause it.
 * It stops at the latest when this JVM exits.
 */
public final class KafkaProcess implements KafkaBroker {

    /*
     * Threads. Not thread-safe. The process field is volatile because the shutdown hook reads it. Signals address the
     * process by its id, never by name.
     */

    private static final Duration START_WITHIN = Duration.ofSeconds(90);
    private static final Duration STOP_WITHIN = Duration.ofSeconds(30);
    private static final long POLL_NANOS = Duration.ofMillis(20).toNanos();
    private static final int PROBE_TIMEOUT_MILLIS = 2_000;
    private static final int REPORTED_LOG_LINES = 20;

    /** JVM options for short-lived brokers. */
    private static final List<String> SMALL = ChildJvm.shortLived(256);

    /** The JVM options of Kafka's start script. */
    private static final List<String> AS_DISTRIBUTED =
            ChildJvm.withCollector("G1", "-Xms1g", "-Xmx1g", "-server", "-XX:MaxGCPauseMillis=20");

    private final BrokerFolder folder;
    private final List<String> options;
    private final Thread atExit = new Thread(this::destroy, "kafka-at-exit");
    private volatile @Nullable Process process;
    private boolean paused;

    private KafkaProcess(BrokerFolder folder, List<String> options) {
        this.folder = folder;
        this.options = options;
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /**
     * Starts a broker.
     *
     * @param properties broker properties that override the defaults, such as {@code "log.retention.ms=1000"}
     * @throws IllegalStateException with the end of the broker's log, if it cannot start
     * @throws RuntimeException if Kafka rejects the properties
     */
    public static KafkaProcess launch(String... properties) {
        return launch(SMALL, properties);
    }

    /** Starts a broker with production JVM options, for benchmarks. */
    public static KafkaProcess launchToMeasure(String... properties) {
        return launch(AS_DISTRIBUTED, properties);
    }

    private static KafkaProcess launch(List<String> options, String... properties) {
        KafkaProcess kafka = new KafkaProcess(BrokerFolder.create(properties), options);
        boolean ready = false;
        try {
            kafka.writeLogging();
            kafka.start();
            ready = true;
            return kafka;
        } finally {
            if (!ready) {
                kafka.close();
            }
        }
    }

    @Override
    public String bootstrapServers() {
        return folder.bootstrapServers();
    }

    /** Returns the directory that has a subdirectory for each partition. */
    public Path dataDirectory() {
        return folder.data();
    }

    @Override
    public int port() {
        return folder.port();
    }

    /** Returns the id of the running process. Do not use it to send signals. */
    public long pid() {
        return running().pid();
    }

    @Override
    public void start() {
        if (process != null) {
            throw new IllegalStateException("the broker is running already");
        }
        boolean ready = false;
        try {
            Process started = new ProcessBuilder(command())
                    .directory(folder.root().toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()))
                    .start();
            process = started;
            awaitReady(started);
            ready = true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            if (!ready) {
                kill();
            }
        }
    }

    @Override
    public void stop() {
        Process running = process;
        if (running == null) {
            return;
        }
        if (paused) {
            resume(); // A paused process cannot shut down.
        }
        running.destroy();
        if (!awaitEnd(running, STOP_WITHIN)) {
            throw new IllegalStateException("the broker does not stop: " + lastLines());
        }
        process = null;
    }

    // --- faults -----------------------------------------------------------------------------------------------------

    /** Kills the process, like {@code kill -9}, and waits for its exit. */
    public void kill() {
        destroy();
        process = null;
        paused = false;
    }

    /** Pauses the process with {@code SIGSTOP}. Connections stay open but receive no replies. */
    public void pause() {
        signal("-STOP");
        paused = true;
    }

    /** Resumes the process after {@link #pause}. It then handles the queued requests. */
    public void resume() {
        signal("-CONT");
        paused = false;
    }

    // --- process ----------------------------------------------------------------------------------------------------

    private List<String> command() {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of(
                "-cp",
                classPath(),
                "-Dlogback.configurationFile=" + logging(),
                "kafka.Kafka",
                folder.configuration().toString()));
        return command;
    }

    /**
     * Waits until this broker, and not another process on the same port, serves clients. Probes the port first, because
     * a Kafka client logs every failed connection.
     */
    private void awaitReady(Process started) {
        long end = System.nanoTime() + START_WITHIN.toNanos();
        while (!listens()) {
            pollAgain(started, end);
        }
        Map<String, Object> settings = Map.of(
                AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrapServers(),
                AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, PROBE_TIMEOUT_MILLIS,
                AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, PROBE_TIMEOUT_MILLIS);
        try (Admin admin = Admin.create(settings)) {
            while (!serves(admin)) {
                pollAgain(started, end);
            }
        }
    }

    private void pollAgain(Process started, long end) {
        if (!started.isAlive()) {
            throw new IllegalStateException("the broker ended with " + started.exitValue() + ": " + lastLines());
        }
        if (System.nanoTime() - end > 0) {
            throw new IllegalStateException("the broker is not ready: " + lastLines());
        }
        LockSupport.parkNanos(POLL_NANOS);
    }

    private boolean listens() {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether the broker has joined its cluster. Before that, it responds but has no partitions. */
    private boolean serves(Admin admin) {
        DescribeClusterResult cluster = admin.describeCluster();
        try {
            return folder.clusterId().equals(cluster.clusterId().get())
                    && !cluster.nodes().get().isEmpty();
        } catch (ExecutionException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private Process running() {
        Process running = process;
        if (running == null || !running.isAlive()) {
            throw new IllegalStateException("the broker is not running");
        }
        return running;
    }

    private void signal(String signal) {
        Process running = running();
        try {
            int status = new ProcessBuilder("sh", "-c", "kill " + signal + " " + running.pid())
                    .start()
                    .waitFor();
            if (status != 0) {
                throw new IllegalStateException("kill " + signal + " ended with " + status);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private void destroy() {
        Process running = process;
        if (running != null) {
            running.destroyForcibly();
            awaitEnd(running, STOP_WITHIN);
        }
    }

    private static boolean awaitEnd(Process process, Duration within) {
        try {
            return process.waitFor(within.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return !process.isAlive();
        }
    }

    /** Returns this JVM's class path with absolute paths, because the broker has another working directory. */
    private static String classPath() {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toAbsolutePath().toString())
                .collect(Collectors.joining(File.pathSeparator));
    }

    // --- log --------------------------------------------------------------------------------------------------------

    /** Overrides the logging configuration that the broker would inherit from the test class path. */
    private void writeLogging() {
        try {
            Files.writeString(logging(), """
                    <configuration>
                      <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
                        <encoder>
                          <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{30} - %msg%n</pattern>
                        </encoder>
                      </appender>
                      <root level="WARN">
                        <appender-ref ref="CONSOLE"/>
                      </root>
                    </configuration>
                    """);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path logging() {
        return folder.root().resolve("logback.xml");
    }

    private Path log() {
        return folder.root().resolve("broker.log");
    }

    private String lastLines() {
        try (Stream<String> lines = Files.lines(log())) {
            List<String> all = lines.collect(Collectors.toList());
            return String.join("\n", all.subList(Math.max(0, all.size() - REPORTED_LOG_LINES), all.size()));
        } catch (IOException e) {
            return "its log cannot be read: " + e;
        }
    }

    @Override
    public void close() {
        kill();
        Runtime.getRuntime().removeShutdownHook(atExit);
        folder.delete();
    }

    @Override
    public String toString() {
        String state = process == null ? "down" : paused ? "paused" : "up";
        return String.format(Locale.ROOT, "KafkaProcess[%d, %s]", port(), state);
    }
}
