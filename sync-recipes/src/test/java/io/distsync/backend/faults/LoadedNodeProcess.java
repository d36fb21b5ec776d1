package io.distsync.backend.faults;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicOptions.Retention;
import io.distsync.backend.faults.LedgerChecker.LoggedChange;
import io.distsync.codec.Codec;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.json.JsonMapper;

/**
 * A node of the operations suite. It starts its {@link Load} as soon as it is ready, and runs
 * the commands of a {@link LoadedNode} until its input closes. It also runs on the released jars.
 */
public final class LoadedNodeProcess {

    /* Threads. The main thread runs the commands, one at a time. Another thread waits for readiness. */

    static final JsonMapper JSON = JsonMapper.shared();

    /** Longer than any procedure takes on a slow machine, so that no call has a reason to fail. */
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(30);

    private final NodeStore store;
    private final SyncBackend backend;
    private final Codec codec;
    private final SyncService service;
    private final CompletableFuture<Load> load;

    private LoadedNodeProcess(String name, NodeSettings settings) {
        store = settings.store();
        backend = store.open(settings);
        if (settings.has(NodeSettings.Setting.RESTORE_FILE)) {
            BackupFiles.restore(backend, settings.get(NodeSettings.Setting.RESTORE_FILE));
        }
        codec = settings.codec();
        service = SyncService.builder(backend)
                .codec(codec)
                .timeout(CALL_TIMEOUT)
                .defaultRetention(Retention.everything())
                .listenerBuffer(1 << 16)
                .build();
        load = CompletableFuture.supplyAsync(() -> startLoad(name), task -> new Thread(task, "readiness").start());
    }

    /** Arguments: a name that no other process has had, and the {@link NodeSettings} as JSON. */
    public static void main(String[] arguments) {
        try {
            new LoadedNodeProcess(arguments[0], JSON.readValue(arguments[1], NodeSettings.class)).serve();
        } catch (RuntimeException | LinkageError e) {
            LoggerFactory.getLogger(LoadedNodeProcess.class).error("The node failed", e);
            report("PROBLEM", arguments[0] + " failed: " + e);
        } finally {
            Runtime.getRuntime().halt(1);
        }
    }

    static void report(String event, Object content) {
        Processes.report(event, "-", JSON.writeValueAsString(content));
    }

    private Load startLoad(String name) {
        try {
            DistributedSync<Ledger> view = service.sync(Load.TOPIC);
            eventually()
                    .forever()
                    .pollInterval(Duration.ofMillis(20))
                    .dontCatchUncaughtExceptions()
                    .until(() -> store.isReady(backend, view));
            Load started = new Load(name, service);
            started.start();
            return started;
        } catch (RuntimeException | LinkageError e) {
            report("PROBLEM", name + " failed to start its load: " + e);
            throw e;
        }
    }

    private void serve() {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            service.close();
            backend.close();
        }));
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(line -> answer(List.of(line.split(" "))));
    }

    private void answer(List<String> command) {
        try {
            report("RESULT", run(command));
        } catch (InterruptedException | RuntimeException e) {
            report("FAILURE", (e instanceof CompletionException ? Objects.requireNonNull(e.getCause()) : e).toString());
        }
    }

    private Object run(List<String> command) throws InterruptedException {
        return switch (command.get(0)) {
            case "drain" -> drain();
            case "backup" -> BackupFiles.backUp(backend, command.get(1));
            case "log" -> log();
            case "store" -> store(command.get(1), Integer.parseInt(command.get(2)));
            default -> store.run(backend, command);
        };
    }

    private boolean drain() throws InterruptedException {
        load.join().drain();
        return true;
    }

    private List<LoggedChange> log() {
        return StoreReader.changes(backend, Load.TOPIC.name()).stream()
                .map(change -> new LoggedChange(
                        change.version(),
                        Objects.requireNonNull(change.payload()).value(codec.<Ledger>format(Ledger.class))))
                .toList();
    }

    private boolean store(String topic, int bytes) {
        return service.send(Topic.of(topic, String.class), "x".repeat(bytes)).present();
    }
}
