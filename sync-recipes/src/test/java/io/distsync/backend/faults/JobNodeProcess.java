package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.SyncService;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.error.SyncException;
import io.distsync.job.JobOptions;
import io.distsync.job.JobSchedule;
import io.distsync.job.JobTask;
import io.distsync.job.SyncJobs;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/** A node that runs jobs, and obeys the commands of a {@link JobCluster} until its input closes. It starts as a spare. */
public final class JobNodeProcess implements AutoCloseable {

    /* Threads. The main thread runs the commands, one at a time. */

    static final JsonMapper JSON = JsonMapper.shared();
    static final String JOB = "tick";
    static final Duration LEASE = Duration.ofMillis(600);

    private static final String NAMESPACE = "faults";

    /** No number of faults makes these options give up a due time. */
    private static final JobOptions OPTIONS = JobOptions.defaults()
            .withCatchUp(JobOptions.ALL)
            .withRepeats(1_000_000)
            .withRetries(1_000_000)
            .withRetryDelay(Duration.ZERO)
            .withLease(LEASE);

    /** The part of a node that depends on the store. The process creates it with its constructor without parameters. */
    static class Application {

        SyncBackend open(List<String> arguments) {
            return Store.open(arguments);
        }

        /** Returns the tasks by the names of their jobs. */
        Map<String, JobTask> tasks(SyncService service, JobProbe probe) {
            return Map.of(JOB, probe::work);
        }
    }

    private final SyncBackend backend;
    private final SyncService service;
    private final SyncJobs jobs;
    private final Application application;
    private final JobProbe probe;
    private volatile long clockOffsetMillis;

    private JobNodeProcess(Application application, String node, String namespace, List<String> arguments) {
        this.application = application;
        backend = application.open(arguments);
        service = SyncService.builder(backend)
                .timeout(Duration.ofSeconds(2))
                .defaultRetention(Retention.everything())
                .build();
        jobs = SyncJobs.builder(service)
                .namespace(namespace)
                .node(node)
                .clock(() -> Instant.now().plusMillis(clockOffsetMillis))
                .stopTimeout(Duration.ofMillis(300))
                .build();
        probe = new JobProbe(node);
    }

    /**
     * Warms up, and then reads the arguments for its store from the first line of the input.
     *
     * @param arguments a name that no other process has had, the class of the {@link Application}, and the arguments for the
     *     store of the warm-up
     */
    public static void main(String[] arguments) {
        try {
            Application application = Class.forName(arguments[1])
                    .asSubclass(Application.class)
                    .getDeclaredConstructor()
                    .newInstance();
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            if (!input.ready()) {
                warmUp(application, arguments[0], List.of(arguments).subList(2, arguments.length), input);
            }
            List<String> store = List.of(JSON.readValue(input.readLine(), String[].class));
            JobNodeProcess node = new JobNodeProcess(application, arguments[0], NAMESPACE, store);
            Runtime.getRuntime().addShutdownHook(new Thread(node::close));
            input.lines().forEach(line -> node.obey(line.split(" ")));
        } catch (Throwable e) {
            LoggerFactory.getLogger(JobNodeProcess.class).error("The node failed", e);
            report("PROBLEM", arguments[0] + " failed: " + e);
        } finally {
            Runtime.getRuntime().halt(1);
        }
    }

    /** Loads the classes of a node by running a job in another namespace, unless the test needs the node earlier. */
    private static void warmUp(Application application, String name, List<String> store, BufferedReader input)
            throws IOException, InterruptedException {
        try (JobNodeProcess node = new JobNodeProcess(application, name, "warm-up", store)) {
            CountDownLatch ran = new CountDownLatch(1);
            node.jobs.schedule(name, JobSchedule.fixedRate(Duration.ofDays(1)), run -> ran.countDown());
            while (!input.ready() && !ran.await(20, TimeUnit.MILLISECONDS)) {
                Thread.onSpinWait();
            }
        }
    }

    static void report(String event, Object content) {
        Processes.report(event, "-", JSON.writeValueAsString(content));
    }

    private void obey(String[] command) {
        switch (command[0]) {
            case "clock" -> clockOffsetMillis = Long.parseLong(command[1]);
            case "hold" -> probe.setHold(JSON.readValue(command[1], JobProbe.Hold.class));
            case "release" -> probe.setHold(null);
            case "schedule" -> schedule(Long.parseLong(command[1]));
            case "await-store" -> retry(() -> jobs.fetchStatus() != null);
            case "await-refusal" ->
                retry(() -> jobs.status().stream()
                        .allMatch(job -> String.valueOf(job.problem()).contains("ahead")));
            case "log" -> retry(this::reportLog);
            default -> throw new IllegalArgumentException("unknown command " + command[0]);
        }
        report("OBEYED", command[0]);
    }

    private void schedule(long periodMillis) {
        JobSchedule schedule = JobSchedule.of(
                String.valueOf(periodMillis),
                time -> Instant.ofEpochMilli(JobChecker.dueAfter(time.toEpochMilli(), periodMillis)));
        application.tasks(service, probe).forEach((name, task) -> jobs.schedule(name, schedule, OPTIONS, task));
    }

    private boolean reportLog() {
        StoreReader.changes(backend, "sync.jobs:" + NAMESPACE).stream()
                .filter(change -> !change.isTombstone())
                .forEach(change -> report("LOGGED", JobLogEntry.of(change)));
        return true;
    }

    private static void retry(Callable<Boolean> action) {
        eventually()
                .forever()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .ignoreExceptionsMatching(e -> e instanceof SyncException || e.getCause() instanceof SyncException)
                .until(action);
    }

    @Override
    public void close() {
        probe.beginShutdown();
        jobs.close();
        service.close();
        backend.close();
    }
}
