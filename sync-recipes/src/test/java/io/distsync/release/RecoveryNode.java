package io.distsync.release;

import io.distsync.SyncService;
import io.distsync.admin.ResourceKind;
import io.distsync.admin.ResourceQuery;
import io.distsync.backend.SyncBackend;
import io.distsync.backup.BackupOrigin;
import io.distsync.backup.BackupRecord;
import io.distsync.backup.SyncBackups;
import io.distsync.election.SyncElections;
import io.distsync.event.EventStore;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Executes the commands for recovery. It uses the internal {@code LossWatch}, because only the starter creates one. */
final class RecoveryNode implements RecoveryCommands {

    private final String owner;
    private final SyncBackend backend;
    private final SyncService service;
    private @Nullable Object watch;

    RecoveryNode(String owner, SyncBackend backend, SyncService service) {
        this.owner = owner;
        this.backend = backend;
        this.service = service;
    }

    @Override
    public void backUpAs(String application, String file) {
        try {
            SyncBackups.of(backend)
                    .withOrigin(new BackupOrigin(application, "redis"))
                    .backUp(Path.of(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String applicationOf(String file) {
        try {
            return SyncBackups.originOf(Path.of(file)).application();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public List<String> backupHistory() {
        return SyncBackups.of(backend).history().stream()
                .map(RecoveryNode::describe)
                .toList();
    }

    private static String describe(BackupRecord backup) {
        return List.of(
                        backup.id(),
                        backup.origin().application(),
                        backup.origin().store(),
                        backup.started(),
                        backup.finished(),
                        backup.topics(),
                        backup.entries(),
                        backup.fileBytes())
                .toString();
    }

    @Override
    public @Nullable String checkForLoss() {
        return loss("check")
                .map(loss -> call(loss, "node") + " at " + call(loss, "detected") + ": " + call(loss, "evidence"))
                .orElse(null);
    }

    @Override
    public boolean acknowledgeLoss() {
        Object detected = call(loss("current").orElseThrow(), "detected");
        return (Boolean) call(watch(), "acknowledge", detected.toString());
    }

    private Optional<?> loss(String method) {
        return (Optional<?>) call(watch(), method);
    }

    /** The watch is not started, so it checks only on command. Its package differs between the releases. */
    private Object watch() {
        if (watch == null) {
            try {
                watch = watchClass()
                        .getConstructor(SyncService.class, String.class, TimeSource.class, Scheduler.class)
                        .newInstance(service, owner, TimeSource.system(), Scheduler.threaded("loss-watch"));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("cannot create the watch", e);
            }
        }
        return watch;
    }

    private static Class<?> watchClass() throws ClassNotFoundException {
        try {
            return Class.forName("io.distsync.internal.admin.LossWatch");
        } catch (ClassNotFoundException afterRelease030) {
            return Class.forName("io.distsync.internal.recipe.inventory.LossWatch");
        }
    }

    private static Object call(Object target, String method, Object... arguments) {
        Class<?>[] types = Stream.of(arguments).map(Object::getClass).toArray(Class<?>[]::new);
        try {
            return target.getClass().getMethod(method, types).invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot call " + method, e);
        }
    }

    @Override
    public String projectionInventory() {
        try (SyncElections elections = SyncElections.using(service)) {
            ResourceKind inventory = EventStore.inventory(service, elections, List.of());
            ResourceQuery query = ResourceQuery.defaults().withValues();
            return inventory.list(query).resources().stream()
                    .map(listed -> inventory.find(listed.id(), query).orElseThrow())
                    .toList()
                    .toString();
        }
    }
}
