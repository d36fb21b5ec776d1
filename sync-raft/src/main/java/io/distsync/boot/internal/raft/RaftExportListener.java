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
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;

/**
 * Exports the directory of a stopped member and ends the process, if {@code sync.raft.export-file} is set. It runs before an
 * application context exists, so the application opens no port and starts no member.
 */
final class RaftExportListener implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

    private static final String PROPERTY = "sync.raft.export-file";
    private static final String STARTER = "io.distsync.boot.autoconfigure.SyncProperties";

    /** Runs when the configuration is complete and logging works. */
    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER + 1;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        BindResult<String> file = Binder.get(event.getEnvironment()).bind(PROPERTY, String.class);
        if (!file.isBound()
                || !ClassUtils.isPresent(STARTER, event.getSpringApplication().getClassLoader())
                || SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING)) {
            return;
        }
        Export.run(event.getEnvironment(), file.get());
        System.exit(0);
    }

    /** Has the references to the starter, because the listener also runs in an application without it. */
    private static final class Export {

        static void run(ConfigurableEnvironment environment, String file) {
            if (file.isBlank()) {
                throw new InvalidSyncPropertyException(PROPERTY, file, "must not be empty");
            }
            Path directory = Binder.get(environment)
                    .bindOrCreate("sync.raft", SyncRaftProperties.class)
                    .determineDirectory();
            BackupOrigin origin = BackupOrigins.of(environment);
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
}
