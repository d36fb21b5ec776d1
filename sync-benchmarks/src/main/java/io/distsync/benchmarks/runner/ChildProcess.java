package io.distsync.benchmarks.runner;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/**
 * A child JVM that answers one command per line. The child exits when its input closes, so it does not outlive this
 * process.
 */
public final class ChildProcess implements AutoCloseable {

    private static final String REPLY = "reply ";

    private final Process process;
    private final BufferedReader replies;

    /** Starts a main class that calls {@link #serve}. The first command waits until the child is ready. */
    public ChildProcess(List<String> options, Class<?> main, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), main.getName()));
        command.addAll(List.of(arguments));
        process = Checks.unchecked(new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT)::start);
        replies = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Runs in the child: sets up the handler, and answers commands until the input closes or a command fails. */
    public static void serve(Callable<Function<String, Object>> setUp) {
        try {
            Function<String, Object> handler = setUp.call();
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                    .lines()
                    .forEach(command -> System.out.println(REPLY + handler.apply(command)));
        } catch (Exception | Error e) {
            LoggerFactory.getLogger(ChildProcess.class).error("The child process failed", e);
        } finally {
            Runtime.getRuntime().halt(0); // Servers have non-daemon threads.
        }
    }

    /** Sends a command and waits for its reply. */
    public String call(String command) {
        try {
            process.getOutputStream().write((command + '\n').getBytes(StandardCharsets.UTF_8));
            process.getOutputStream().flush();
            for (String line = replies.readLine(); line != null; line = replies.readLine()) {
                if (line.startsWith(REPLY)) {
                    return line.substring(REPLY.length());
                }
                System.err.println(line);
            }
        } catch (IOException e) {
            throw new IllegalStateException(exited(command), e);
        }
        throw new IllegalStateException(exited(command));
    }

    private static String exited(String command) {
        return "The child process exited without answering '" + command + "'; see its output";
    }

    /** Kills the process. */
    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
