package io.distsync.backend.faults;

import static io.distsync.backend.faults.JobNodeProcess.JSON;
import static io.distsync.testsupport.wait.Waits.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.faults.JobJournal.Event;
import io.distsync.backend.faults.JobNodeProcess.Application;
import io.distsync.backend.faults.JobProbe.Hold;
import io.distsync.backend.faults.JobProbe.Point;
import io.distsync.backend.faults.Processes.Report;
import io.distsync.testsupport.tier.ServerAccess;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;

/** Three nodes that run jobs, each in a {@link JobNodeProcess}. A node that starts takes over a spare process that is warm. */
final class JobCluster implements AutoCloseable {

    /* Threads. Only the test thread calls a cluster. The readers of the processes' output fill the concurrent collections. */

    static final List<String> NODES = List.of("a", "b", "c");

    private static final int SPARES = 2;
    private static final List<String> OPTIONS =
            List.of("-Xmx256m", "-Xmn16m", "-cp", System.getProperty("java.class.path"));

    /** A process, with the number of commands that it has yet to obey. */
    private record Child(String id, Process process, AtomicInteger pending) {}

    private final Class<? extends Application> application;
    private final Function<String, List<String>> arguments;
    private final Processes processes;
    private final Queue<Child> spares = new ArrayDeque<>();
    private final Map<String, Child> running = new TreeMap<>();
    private final Map<String, Duration> clockOffsets = new HashMap<>();
    private final JobJournal journal = new JobJournal();
    private final Queue<JobLogEntry> log = new ConcurrentLinkedQueue<>();
    private final Queue<String> problems = new ConcurrentLinkedQueue<>();
    private final Map<Integer, String> holders = new ConcurrentHashMap<>();
    private int launches;
    private int holds;

    /** @param arguments returns the arguments for the store of a node, or for the warm-up of a spare with any other name */
    JobCluster(Class<? extends Application> application, Function<String, List<String>> arguments) {
        ServerAccess.require("nodes in other processes");
        this.application = application;
        this.arguments = arguments;
        this.processes = new Processes();
    }

    static List<String> except(String node) {
        return NODES.stream().filter(other -> !other.equals(node)).toList();
    }

    JobJournal journal() {
        return journal;
    }

    /** Returns the name that the current process of the node has in the journal. */
    String id(String node) {
        return child(node).id();
    }

    /** Starts nodes without jobs, and waits until they reach the store. */
    void start(List<String> nodes) {
        for (String node : nodes) {
            Child child = spares.isEmpty() ? launch() : spares.remove();
            running.put(node, child);
            processes.write(child.process().pid(), JSON.writeValueAsString(arguments.apply(node)));
            setClock(node, clockOffsets.getOrDefault(node, Duration.ZERO));
            send(node, "await-store");
        }
        nodes.forEach(this::awaitObeyed);
        while (spares.size() < SPARES) {
            spares.add(launch());
        }
    }

    void schedule(String node, Duration period) {
        send(node, "schedule " + period.toMillis());
    }

    /** Sets the distance of the node's wall clock from that of the machine, also for its later processes. */
    void setClock(String node, Duration offset) {
        clockOffsets.put(node, offset);
        send(node, "clock " + offset.toMillis());
    }

    /** Holds the next attempt that reaches the point, and returns its node. */
    String hold(String job, Point point) {
        int id = ++holds;
        NODES.forEach(node -> send(node, "hold " + JSON.writeValueAsString(new Hold(id, job, point))));
        await("an attempt of " + job + " reaches " + point, () -> holders.containsKey(id));
        String holder = NODES.stream()
                .filter(node -> id(node).equals(holders.get(id)))
                .findAny()
                .orElseThrow();
        except(holder).forEach(this::release);
        return holder;
    }

    void release(String node) {
        send(node, "release");
    }

    /** Sends SIGKILL to all given nodes before it waits for any of them. */
    void kill(List<String> nodes) {
        nodes.forEach(node -> child(node).process().toHandle().destroyForcibly());
        nodes.forEach(this::awaitExit);
    }

    /** Sends SIGTERM, and waits for the graceful shutdown. */
    void shutDown(String node) {
        child(node).process().toHandle().destroy();
        awaitExit(node);
    }

    void pause(String node) {
        processes.pause(child(node).process().pid());
    }

    void resume(String node) {
        processes.resume(child(node).process().pid());
    }

    /** Waits until the node reports for each job that its clock is ahead, or until it has run one. */
    void awaitRefusal(String node) {
        Child child = child(node);
        send(node, "await-refusal");
        await(
                node + " refuses to run jobs",
                () -> child.pending().get() == 0
                        || journal.hasStart(start -> start.node().equals(child.id())));
    }

    void awaitStart(String description, Predicate<Event> condition) {
        await(description, () -> journal.hasStart(condition));
    }

    void await(String description, Callable<Boolean> condition) {
        eventually(description)
                .atMost(Deployment.PROCEDURE_TIMEOUT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .failFast(() -> assertThat(problems).as("failures of nodes").isEmpty())
                .until(condition);
    }

    /** Reads the store's log, and then kills all processes, which completes the journal. */
    List<JobLogEntry> end() {
        send(NODES.get(0), "log");
        awaitObeyed(NODES.get(0));
        processes.killAll();
        return List.copyOf(log);
    }

    private Child launch() {
        String id = "process-" + ++launches;
        List<String> all = new ArrayList<>(List.of(id, application.getName()));
        all.addAll(arguments.apply(id));
        AtomicInteger pending = new AtomicInteger();
        Process process = processes.launch(JobNodeProcess.class, OPTIONS, all, report -> receive(id, pending, report));
        return new Child(id, process, pending);
    }

    private void receive(String id, AtomicInteger pending, Report report) {
        switch (report.event()) {
            case "EVENT" -> journal.add(JSON.readValue(report.detail(), Event.class));
            case "LOGGED" -> log.add(JSON.readValue(report.detail(), JobLogEntry.class));
            case "HELD" -> holders.putIfAbsent(Integer.valueOf(report.detail()), id);
            case "OBEYED" -> pending.decrementAndGet();
            default -> problems.add(report.detail());
        }
    }

    private void send(String node, String command) {
        child(node).pending().incrementAndGet();
        processes.write(child(node).process().pid(), command);
    }

    private void awaitObeyed(String node) {
        await(node + " has obeyed its commands", () -> child(node).pending().get() == 0);
    }

    private void awaitExit(String node) {
        await(node + " has ended", () -> !child(node).process().isAlive());
        running.remove(node);
    }

    private Child child(String node) {
        return requireNonNull(running.get(node), node);
    }

    @Override
    public void close() {
        processes.close();
    }
}
