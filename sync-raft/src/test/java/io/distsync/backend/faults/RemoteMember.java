package io.distsync.backend.faults;

import static io.distsync.backend.faults.RaftMemberProcess.JSON;

import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The test's side of one {@link RaftMemberProcess}. A call that loses its process has an unknown outcome. */
final class RemoteMember {

    /* Threads. Any thread may make calls. The reader of the process's output completes them. */

    private final String name;
    private final Release release;
    private final AtomicLong ids = new AtomicLong();
    private final Map<String, CompletableFuture<Processes.Report>> pending = new ConcurrentHashMap<>();
    private final Map<String, StateRecorder> recorders = new ConcurrentHashMap<>();
    private final Process process;

    RemoteMember(String name, Release release, Processes processes, List<String> options, List<String> arguments) {
        this.name = name;
        this.release = release;
        process = processes.launch(RaftMemberProcess.class, options, arguments, this::receive);
        var unused = process.onExit().thenRun(() -> pending.values().forEach(reply -> reply.cancel(false)));
    }

    Release release() {
        return release;
    }

    Process process() {
        return process;
    }

    MemberOperations operations() {
        return (MemberOperations) Proxy.newProxyInstance(
                MemberOperations.class.getClassLoader(),
                new Class<?>[] {MemberOperations.class},
                (proxy, method, arguments) -> call(method, JSON.writeValueAsString(arguments)));
    }

    /** Returns the recorder of the topic's listener in this process. The first call registers the listener. */
    StateRecorder listen(String topic) {
        if (recorders.putIfAbsent(topic, new StateRecorder(name + ", " + topic, false, () -> {})) == null) {
            operations().listen(topic);
        }
        return recorder(topic);
    }

    private @Nullable Object call(Method method, String arguments) throws Exception {
        Processes.Report reply = exchange(method.getName() + " " + arguments);
        return switch (reply.event()) {
            case "RESULT" ->
                method.getReturnType() == void.class
                        ? null
                        : JSON.readValue(reply.detail(), JSON.constructType(method.getGenericReturnType()));
            case "NOT_APPLIED" -> throw new NotAppliedException(reply.detail());
            case "UNKNOWN" -> throw new OutcomeUnknownException(reply.detail());
            default -> throw new IllegalStateException(method.getName() + " failed on " + name + ": " + reply.detail());
        };
    }

    private Processes.Report exchange(String request) throws Exception {
        String id = Long.toString(ids.incrementAndGet());
        CompletableFuture<Processes.Report> reply = new CompletableFuture<>();
        pending.put(id, reply);
        try {
            process.outputWriter().append(id + " " + request + "\n").flush();
            return reply.get(3, TimeUnit.MINUTES);
        } catch (IOException | CancellationException e) {
            throw new OutcomeUnknownException("the process of " + name + " has ended", e);
        } finally {
            pending.remove(id);
        }
    }

    private void receive(Processes.Report report) {
        switch (report.event()) {
            case "CHANGE" ->
                recorder(report.subject())
                        .onChange(JSON.readValue(report.detail(), StateRecorder.Event.Change.class)
                                .state());
            case "RESET" -> {
                StateRecorder.Event.Reset reset = JSON.readValue(report.detail(), StateRecorder.Event.Reset.class);
                recorder(report.subject()).onReset(reset.from(), reset.to(), reset.current());
            }
            case "ERROR" -> recorder(report.subject()).onError(new IllegalStateException(report.detail()));
            default -> Optional.ofNullable(pending.get(report.subject())).ifPresent(reply -> reply.complete(report));
        }
    }

    private StateRecorder recorder(String topic) {
        return Objects.requireNonNull(recorders.get(topic));
    }
}
