package io.distsync.backend.faults;

import static io.distsync.backend.faults.LoadedNodeProcess.JSON;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.LedgerChecker.LoggedChange;
import io.distsync.backend.faults.Processes.Report;
import io.distsync.backend.faults.StateRecorder.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The test's side of one {@link LoadedNodeProcess}. It passes the reports of the process to the history. */
final class LoadedNode {

    /* Threads. The test thread sends one command at a time. The reader of the process's output completes it. */

    /** The suite spends most of its time starting JVMs. */
    private static final List<String> QUICK_START = List.of("-Xmx256m", "-Xmn16m");

    private final String id;
    private final Processes processes;
    private final LoadHistory history;
    private final StateRecorder listener;
    private final Process process;
    private volatile CompletableFuture<Report> reply = new CompletableFuture<>();

    /** @param id a name that no other process has had */
    LoadedNode(String id, NodeSettings settings, Release release, Processes processes, LoadHistory history) {
        this.id = id;
        this.processes = processes;
        this.history = history;
        listener = history.addListener(id);
        List<String> options = new ArrayList<>(QUICK_START);
        options.addAll(List.of("-cp", release.classPath()));
        options.add("-Dsync.test.ratis=" + System.getProperty("sync.test.ratis", "ERROR"));
        process = processes.launch(
                LoadedNodeProcess.class, options, List.of(id, JSON.writeValueAsString(settings)), this::receive);
    }

    String id() {
        return id;
    }

    StateRecorder listener() {
        return listener;
    }

    /** Ends the load, and waits for its running calls. The node keeps running. */
    void drain() {
        call(Boolean.class, "drain");
    }

    List<LoggedChange> log() {
        return List.of(call(LoggedChange[].class, "log"));
    }

    /** Writes a value of this size to another topic than that of the load. */
    void store(String topic, int bytes) {
        call(Boolean.class, "store " + topic + " " + bytes);
    }

    /** Sends a command that may fail. Returns the failure, or an empty text. */
    String change(String command) {
        Report report = exchange(command);
        return report.event().equals("RESULT") ? "" : report.detail();
    }

    /** Sends SIGTERM, without waiting. */
    void terminate() {
        processes.terminate(process.pid());
    }

    /** Sends SIGKILL, without waiting. */
    void kill() {
        processes.kill(process.pid());
    }

    void awaitExit() {
        eventually(id + " has ended")
                .atMost(Deployment.PROCEDURE_TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .pollInSameThread()
                .until(() -> !process.isAlive());
    }

    /** Sends a command that must succeed, and returns its result. */
    <T> T call(Class<T> type, String command) {
        Report report = exchange(command);
        assertThat(report.event())
                .withFailMessage(() -> command + " failed on " + id + ": " + report.detail())
                .isEqualTo("RESULT");
        return JSON.readValue(report.detail(), type);
    }

    private Report exchange(String command) {
        reply = new CompletableFuture<>();
        processes.write(process.pid(), command);
        Report silence = new Report(process.pid(), "SILENCE", "-", "no reply");
        Report report = reply.completeOnTimeout(silence, Deployment.PROCEDURE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        assertThat(report).as("the reply of %s to %s", id, command).isNotSameAs(silence);
        return report;
    }

    private void receive(Report report) {
        String json = report.detail();
        switch (report.event()) {
            case "ATTEMPT" -> history.add(JSON.readValue(json, Load.Attempt.class));
            case "HOLD" -> history.add(JSON.readValue(json, Load.Hold.class));
            case "PROBLEM" -> history.addProblem(JSON.readValue(json, String.class));
            case "CHANGE" ->
                listener.onChange(JSON.readValue(json, Event.Change.class).state());
            case "RESET" -> {
                Event.Reset reset = JSON.readValue(json, Event.Reset.class);
                listener.onReset(reset.from(), reset.to(), reset.current());
            }
            default -> reply.complete(report);
        }
    }
}
