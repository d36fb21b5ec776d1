package io.distsync.benchmarks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A child process that runs one round per line of input. The child exits when its input closes, so it does not outlive
 * this process.
 */
public final class Peer implements AutoCloseable {

    public static final String DONE = "done";

    private static final String NONE = "none";
    private static final List<String> HEAP = List.of("-Xms1g", "-Xmx1g");

    private final Process process;
    private final BufferedReader output;

    private Peer(Process process) {
        this.process = process;
        this.output = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Starts a process that updates a state in Redis, and waits until it is connected. */
    static Peer start(Way way, String uri, int threads, int updates) {
        return start(HEAP, way, new Servers(uri, null, null), threads, updates);
    }

    /** Starts an updating process with the given JVM options and servers. */
    static Peer start(List<String> options, Way way, Servers servers, int threads, int updates) {
        return start(
                options,
                Peer.class,
                way.name(),
                servers.redis(),
                servers.kafka() == null ? NONE : servers.kafka(),
                servers.zooKeeper() == null ? NONE : servers.zooKeeper(),
                Integer.toString(threads),
                Integer.toString(updates));
    }

    /**
     * Starts a main class and waits until it is ready.
     *
     * @param main a class that prints {@link #DONE} when ready and after each round, with any result on the same line,
     *     and exits when its input closes
     */
    static Peer start(Class<?> main, String... arguments) {
        return start(HEAP, main, arguments);
    }

    /** Starts a main class with the given JVM options and waits until it is ready. */
    public static Peer start(List<String> options, Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(List.of(arguments));
        try {
            Peer peer = new Peer(new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start());
            peer.awaitDone();
            return peer;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Starts the next round. */
    void begin() {
        begin("");
    }

    /** Starts the next round with a line of parameters. */
    public void begin(String round) {
        try {
            process.getOutputStream().write((round + '\n').getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits for the end of the round and returns its result. */
    public String awaitDone() {
        try {
            String line = output.readLine();
            while (line != null && !line.startsWith(DONE)) {
                System.err.println(line);
                line = output.readLine();
            }
            if (line == null) {
                throw new IllegalStateException(
                        "The child process exited without reporting completion; see its output");
            }
            return line.substring(DONE.length());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    @Override
    public void close() {
        process.destroy();
    }

    /** Arguments: way, Redis URI, broker, ZooKeeper, number of threads, updates per thread. */
    public static void main(String[] arguments) throws IOException {
        int updates = Integer.parseInt(arguments[5]);
        Servers servers = new Servers(arguments[1], orNull(arguments[2]), orNull(arguments[3]));
        try (SharedState state = Way.valueOf(arguments[0]).open(servers);
                Workers workers = new Workers(Integer.parseInt(arguments[4]))) {
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            state.awaitConnected();
            System.out.println(DONE);
            while (input.readLine() != null) {
                workers.runOnEach(updates, state::increment);
                System.out.println(DONE);
            }
        }
    }

    private static @Nullable String orNull(String argument) {
        return argument.equals(NONE) ? null : argument;
    }
}
