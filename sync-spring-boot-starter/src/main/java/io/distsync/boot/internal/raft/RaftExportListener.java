package io.distsync.boot.internal.raft;

import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.backup.BackupOrigin;
import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.internal.restore.BackupOrigins;
import io.distsync.error.SyncException;
import java.io.IOException;
import java.nio.file.Path;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.context.properties.bind.BindResult;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.SpringProperties;
import org.springframework.util.ClassUtils;

/**
 * Exports the directory of a stopped member and ends the process, if {@code sync.raft.export-file} is set. It runs before an
 * application context exists, so the application opens no port and starts no member.
 */
final class RaftExportListener implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

    private static final String PROPERTY = "sync.raft.export-file";

    /** Runs when the configuration is complete and logging works. */
    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER + 1;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        Binder binder = Binder.get(event.getEnvironment());
        BindResult<String> file = binder.bind(PROPERTY, String.class);
        if (!file.isBound() || SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING)) {
            return;
        }
        if (file.get().isBlank()) {
            throw new InvalidSyncPropertyException(PROPERTY, file.get(), "must not be empty");
        }
        if (!ClassUtils.isPresent(
                "io.distsync.backend.raft.RaftSyncBackend",
                event.getSpringApplication().getClassLoader())) {
            throw new SyncConfigurationException(
                    PROPERTY + " is set, but the application has no Raft mode",
                    "Add the dependency io.distsync:sync-raft.");
        }
        export(
                binder.bindOrCreate("sync.raft", SyncRaftProperties.class).determineDirectory(),
                file.get(),
                BackupOrigins.of(event.getEnvironment()));
        System.exit(0);
    }

    private static void export(Path directory, String file, BackupOrigin origin) {
        try {
            RaftSyncBackend.exportOffline(directory, Path.of(file), origin);
        } catch (IOException | IllegalArgumentException | SyncException e) {
            SyncConfigurationException failure = new SyncConfigurationException(
                    "The export to " + file + " failed: " + e.getMessage(),
                    "Set sync.raft.directory to the directory of a stopped member, and " + PROPERTY
                            + " to a new file outside of it. To start the application, remove " + PROPERTY + ".");
            failure.initCause(e);
            throw failure;
        }
    }
}
