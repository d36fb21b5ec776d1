package io.distsync.boot.internal.backup;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.backend.BackendInfo;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.backup.BackupProgress;
import io.distsync.backup.RestoreOptions;
import io.distsync.backup.SyncBackups;
import io.distsync.boot.internal.restore.StartupRestore;
import io.distsync.config.ConfigChange;
import io.distsync.config.SyncConfig;
import io.distsync.error.BackendUnavailableException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.SyncException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** A store of bytes in memory that outlives its nodes. A test can observe each request, and fail it with an exception. */
final class TestStore implements AutoCloseable {

    static final Topic<Long> VISITS = Topic.of("visits", Long.class).withInitial(() -> 0L);

    private final LocalSyncBackend memory = LocalSyncBackend.create();
    private final AtomicInteger closes = new AtomicInteger();
    private volatile Consumer<String> beforeRequest = name -> {};

    /** The hook receives the name of each operation. */
    void beforeRequest(Consumer<String> hook) {
        beforeRequest = hook;
    }

    void disconnect() {
        beforeRequest(name -> {
            throw new BackendUnavailableException("Connection reset by peer");
        });
    }

    void reconnect() {
        beforeRequest(name -> {});
    }

    int closes() {
        return closes.get();
    }

    /** Returns the backend of a node. Closing it leaves the store open. */
    SyncBackend backend() {
        return proxy(SyncBackend.class, memory);
    }

    private <T> T proxy(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> {
                    try {
                        return switch (method.getName()) {
                            case "close" -> closes.incrementAndGet();
                            case "openSnapshot" -> Optional.empty(); // The reads of a snapshot would bypass the hook.
                            case "unwrap" -> self;
                            case "info" -> BackendInfo.of("test");
                            case "admin" -> memory.admin().map(admin -> proxy(StoreAdmin.class, admin));
                            default -> {
                                if (method.getReturnType() == CompletionStage.class) {
                                    beforeRequest.accept(method.getName());
                                }
                                yield method.invoke(target, arguments);
                            }
                        };
                    } catch (SyncException e) {
                        return CompletableFuture.failedFuture(e);
                    } catch (InvocationTargetException e) {
                        throw requireNonNull(e.getCause());
                    }
                }));
    }

    void write(Consumer<SyncService> writer) {
        try (SyncService service = SyncService.using(backend())) {
            writer.accept(service);
        }
    }

    /** Returns a backup of a store with this number of visits and one configuration. */
    static Path backup(Path directory, long visits, Map<String, String> configuration) throws IOException {
        Path file = directory.resolve(visits + ".backup");
        try (TestStore source = new TestStore()) {
            source.write(service -> {
                service.send(VISITS, visits);
                try (SyncConfig config =
                        SyncConfig.builder(service, "application").build()) {
                    config.write(ConfigChange.of("default", 0).setAll(configuration));
                }
            });
            SyncBackups.of(source.backend()).backUp(file);
        }
        return file;
    }

    /** Leaves a restore that has written all topics, but has not finished. */
    void interruptRestore(Path file) {
        SyncBackups dying = SyncBackups.of(backend()).withProgress(progress -> {
            if (progress.phase() == BackupProgress.Phase.CONFIRMING) {
                throw new IllegalStateException("killed");
            }
        });
        assertThatThrownBy(() -> dying.restore(file, RestoreOptions.defaults()))
                .isInstanceOf(OutcomeUnknownException.class);
        write(service -> service.map(Topic.of(StartupRestore.MARKER_TOPIC, String.class))
                .remove("importer")); // spares the test the wait for the importer's lease
    }

    @Override
    public void close() {
        memory.close();
    }
}
