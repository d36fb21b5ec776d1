package io.distsync.boot.internal.restore;

import io.distsync.backup.BackupSummary;
import io.distsync.backup.InvalidBackupException;
import io.distsync.backup.SyncBackups;
import io.distsync.internal.message.Text;
import java.io.IOException;
import java.nio.file.Path;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.SpringProperties;

/** Verifies the file that {@code sync.restore.verify} names, and ends the process. A bad file fails the start with its reason. */
final class VerifyCommand implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

    /** Runs before the import of the configuration, which would read the store. */
    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER - 2;
    }

    @Override
    @SuppressWarnings("SystemExitOutsideMain") // The property turns the application into a command.
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        if (!Binder.get(event.getEnvironment())
                .bind("sync.restore.verify", String.class)
                .isBound()) {
            return;
        }
        String file = StartupRestore.properties(event.getEnvironment()).verify();
        if (file != null && !SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING)) {
            System.out.print(verify(Path.of(file).toAbsolutePath()));
            System.exit(0);
        }
    }

    private static String verify(Path file) {
        try {
            BackupSummary backup = SyncBackups.verify(file);
            return """
                    %s is a complete backup. Nothing was restored.
                      id:            %s
                      origin:        %s
                      mode:          %s
                      time:          %s to %s
                      contents:      %s topics, %s entries, %s fences, %s logged changes
                      highest epoch: %s
                      longest lease: %s
                    """.formatted(
                            file,
                            backup.id(),
                            SyncBackups.originOf(file),
                            Text.quote(backup.mode()),
                            backup.started(),
                            backup.finished(),
                            backup.topics(),
                            backup.entries(),
                            backup.fences(),
                            backup.changes(),
                            backup.highestEpoch(),
                            Text.of(backup.longestLease()));
        } catch (IOException | InvalidBackupException e) {
            throw RestoreFailures.of(file, e);
        }
    }
}
