package io.distsync.testsupport.postgres;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A server process with its children and its temporary directory. A watchdog process ends the server and deletes the
 * directory when its standard input closes, which also happens when the JVM exits or is killed.
 */
final class ServerProcess implements AutoCloseable {

    /** The last line of the input lists the server and its paused children. It is empty while the server is down. */
    private static final String WATCHDOG = """
            trap '' HUP INT TERM
            directory=$1 signal=$2 pids=
            while read -r line; do pids=$line; done
            set -- $pids
            if [ $# -gt 0 ]; then
              kill -CONT "$@"
              kill "-$signal" "$1"
              tries=1000
              while kill -0 "$1" && [ $((tries -= 1)) -gt 0 ]; do sleep 0.01; done
            fi
            rm -rf "$directory"
            """;

    private final Path directory;
    private final Process watchdog;
    private volatile @Nullable Process process;
    private boolean closed;

    /** Creates the directory. The signal must end the server and its children at once. */
    ServerProcess(String name, String endSignal) {
        directory = Programs.temporaryDirectory(name + "-");
        watchdog = launch(List.of("sh", "-c", WATCHDOG, "watchdog", directory.toString(), endSignal), Redirect.DISCARD);
    }

    Path directory() {
        return directory;
    }

    /** Starts the server and waits until the condition, which receives the process id, is true. */
    void start(List<String> command, LongPredicate ready) {
        Process started = launch(command, Redirect.appendTo(logFile().toFile()));
        process = started;
        updateWatchdog(List.of());
        // The system may give the id of an ended process to another process.
        var unused = started.onExit().thenRun(() -> updateWatchdog(List.of()));
        Programs.await(
                "the start of the server in " + directory, () -> !started.isAlive() || ready.test(started.pid()));
        if (!started.isAlive()) {
            throw new IllegalStateException("the server ended with " + started.exitValue() + ":\n" + log());
        }
    }

    boolean isRunning() {
        Process current = process;
        return current != null && current.isAlive();
    }

    /** Stops the server before its children, so that it starts no further child. */
    List<ProcessHandle> pause() {
        Process server = running();
        signal("STOP", List.of(server.toHandle()));
        List<ProcessHandle> children = server.descendants().toList();
        updateWatchdog(children);
        signal("STOP", children);
        return children;
    }

    void resume() {
        Process server = running();
        signal("CONT", server.descendants().toList());
        signal("CONT", List.of(server.toHandle()));
        updateWatchdog(List.of());
    }

    /** Kills the server and its children, none of which can react to the end of another. */
    void kill() {
        Process server = running();
        List<ProcessHandle> children = pause();
        children.forEach(ProcessHandle::destroyForcibly);
        server.destroyForcibly();
        // A child that nobody reaps counts as alive, but it has no command any more.
        Programs.await(
                "the end of the server",
                () -> !server.isAlive()
                        && children.stream()
                                .allMatch(child -> child.info().command().isEmpty()));
    }

    /** Sends the signal to the server alone and waits until it has ended. */
    void stop(String signal) {
        Process server = running();
        resume();
        signal(signal, List.of(server.toHandle()));
        Programs.await("the end of the server", () -> !server.isAlive());
    }

    String log() {
        return Files.exists(logFile()) ? Programs.read(logFile()) : "";
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
            try {
                watchdog.getOutputStream().close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        watchdog.onExit().join();
    }

    private Path logFile() {
        return directory.resolve("server.log");
    }

    private Process running() {
        Process current = process;
        if (current == null || !current.isAlive()) {
            throw new IllegalStateException("the server is not running");
        }
        return current;
    }

    private synchronized void updateWatchdog(List<ProcessHandle> pausedChildren) {
        if (closed) {
            return;
        }
        Process current = process;
        String line = current != null && current.isAlive() ? current.pid() + " " + ids(pausedChildren) : "";
        try {
            watchdog.getOutputStream().write((line + "\n").getBytes(StandardCharsets.US_ASCII));
            watchdog.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ignores processes that have ended in the meantime. */
    private static void signal(String signal, List<ProcessHandle> processes) {
        Programs.run("sh", "-c", "kill -" + signal + " " + ids(processes) + " || true");
    }

    private static String ids(List<ProcessHandle> processes) {
        return processes.stream().map(each -> Long.toString(each.pid())).collect(Collectors.joining(" "));
    }

    private static Process launch(List<String> command, Redirect output) {
        try {
            return Programs.builder(Programs.detached(command))
                    .redirectOutput(output)
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
