package io.distsync.backend.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.testsupport.ChildJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The child JVMs of a test. The test reads their reports and can pause, kill or terminate them. Closing kills all
 * remaining processes.
 */
public final class Processes implements AutoCloseable {

    /*
     * Threads. One thread for each process reads its output and ends with it. Several threads may write to processes,
     * wait for reports and read them. All other calls must not overlap.
     */

    private static final Logger log = LoggerFactory.getLogger(Processes.class);

    /** Distinguishes reports from the other output of a process. */
    private static final String REPORT_PREFIX = "> ";

    private final List<Report> reports = new CopyOnWriteArrayList<>();
    private final List<Process> started = new ArrayList<>();
    private final List<Thread> outputReaders = new ArrayList<>();
    private final Thread shutdownHook = new Thread(this::kill, "processes-at-exit");

    public Processes() {
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** One line that a process reported: an event, its subject and further detail. */
    public record Report(long pid, String event, String subject, String detail) {

        boolean is(String expectedEvent, String expectedSubject) {
            return event.equals(expectedEvent) && subject.equals(expectedSubject);
        }
    }

    /** Sends a report from a child process to the test. The subject must not contain a space. */
    public static void report(String event, Object subject, Object detail) {
        System.out.println(REPORT_PREFIX + event + " " + subject + " " + detail);
    }

    /** Starts a process on the class path of the test and returns its pid. */
    long launch(Class<?> main, List<String> arguments) {
        return launch(main, System.getProperty("java.class.path"), arguments);
    }

    /** Starts a process with a larger heap on the class path of the test and returns its pid. */
    long launch(Class<?> main, int heapMegabytes, List<String> arguments) {
        List<String> options = List.of("-Xmx" + heapMegabytes + "m", "-cp", System.getProperty("java.class.path"));
        return launch(main, options, arguments, this::add).pid();
    }

    /** Starts a process on the given class path and returns its pid. */
    public long launch(Class<?> main, String classPath, List<String> arguments) {
        return launch(main, List.of("-cp", classPath), arguments, this::add).pid();
    }

    /** Starts a process with the given JVM options. Its reports go to the receiver and are not retained. */
    Process launch(Class<?> main, List<String> options, List<String> arguments, Consumer<Report> receiver) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ChildJvm.shortLived(128));
        // These tests spend most of their time starting JVMs.
        command.addAll(List.of("-XX:+UnlockDiagnosticVMOptions", "-XX:-BytecodeVerificationRemote"));
        command.addAll(options);
        command.add(main.getName());
        command.addAll(arguments);
        try {
            // The streams stay apart, because an unfinished line of the error stream would hide a report.
            Process process = new ProcessBuilder(command).start();
            started.add(process);
            for (BufferedReader output : List.of(process.inputReader(), process.errorReader())) {
                Thread reader =
                        new Thread(() -> readOutput(process, output, receiver), "listening-to-" + process.pid());
                outputReaders.add(reader);
                reader.start();
            }
            return process;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void readOutput(Process process, BufferedReader output, Consumer<Report> receiver) {
        try (BufferedReader lines = output) {
            lines.lines().forEach(line -> {
                if (line.startsWith(REPORT_PREFIX)) {
                    String[] words = line.substring(REPORT_PREFIX.length()).split(" ", 3);
                    receiver.accept(new Report(process.pid(), words[0], words[1], words[2]));
                } else if (line.startsWith("Exception in thread")) {
                    log.warn("Process {}: {}", process.pid(), line);
                } else {
                    log.debug("Process {}: {}", process.pid(), line);
                }
            });
        } catch (IOException | UncheckedIOException e) {
            log.debug("Output of process {} was closed", process.pid(), e);
        }
    }

    private synchronized void add(Report line) {
        reports.add(line);
        notifyAll();
    }

    // --- reports -----------------------------------------------------------------------------------------------------

    /** Returns a live list of all reports. It preserves the order within a process, but not across processes. */
    List<Report> reports() {
        return reports;
    }

    /** Waits for a report of the process about the subject, and returns the newest one. */
    public synchronized Report await(long pid, String subject, Duration timeout) {
        long end = System.nanoTime() + timeout.toNanos();
        while (true) {
            for (int i = reports.size() - 1; i >= 0; i--) {
                Report line = reports.get(i);
                if (line.pid() == pid && line.subject().equals(subject)) {
                    return line;
                }
            }
            long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
            assertThat(left)
                    .as("time left for process %s to report on %s", pid, subject)
                    .isPositive();
            try {
                wait(left);
            } catch (InterruptedException e) {
                throw interrupted(e);
            }
        }
    }

    Stream<Report> reports(String event) {
        return reports.stream().filter(line -> line.event().equals(event));
    }

    List<List<Report>> reportsByProcess() {
        return started.stream()
                .map(process -> reports.stream()
                        .filter(line -> line.pid() == process.pid())
                        .toList())
                .toList();
    }

    long count(String event) {
        return reports(event).count();
    }

    long count(String event, String subject) {
        return reports.stream().filter(line -> line.is(event, subject)).count();
    }

    // --- process control ---------------------------------------------------------------------------------------------

    /** Suspends a process. Its connections stay open, but it does not respond. */
    public void pause(long pid) {
        signal(pid, "STOP");
    }

    /** Resumes a process after {@link #pause}. */
    public void resume(long pid) {
        signal(pid, "CONT");
    }

    /** Writes a line to the standard input of a process. */
    public void write(long pid, String line) {
        Process process = started.stream()
                .filter(each -> each.pid() == pid)
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("no process " + pid + " was started here"));
        try {
            Writer input = process.outputWriter();
            input.write(line + "\n");
            input.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("process " + pid + " does not read its standard input", e);
        }
    }

    /** Kills a process without running its shutdown hooks. */
    public void kill(long pid) {
        signal(pid, "KILL");
    }

    /** Shuts a process down gracefully, so that its shutdown hooks run. */
    void terminate(long pid) {
        signal(pid, "TERM");
    }

    boolean isAlive(long pid) {
        return started.stream().anyMatch(process -> process.pid() == pid && process.isAlive());
    }

    private void signal(long pid, String name) {
        assertThat(isAlive(pid))
                .as("process %s is alive before signal %s", pid, name)
                .isTrue();
        try {
            int exit = new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid)
                    .start()
                    .waitFor();
            assertThat(exit).as("exit code of kill -%s", name).isZero();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Kills all remaining processes and reads their output to the end. */
    void killAll() {
        kill();
        try {
            for (Process process : started) {
                process.waitFor();
            }
            for (Thread thread : outputReaders) {
                thread.join();
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Uses the process handles, because {@link Process#destroyForcibly} also closes the unread output. */
    private void kill() {
        started.forEach(process -> process.toHandle().destroyForcibly());
    }

    private static IllegalStateException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new IllegalStateException("interrupted", e);
    }

    @Override
    public void close() {
        killAll();
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
}
