package io.distsync.backend.faults;

import io.distsync.backend.SyncBackend;
import io.distsync.backup.RestoreOptions;
import io.distsync.backup.SyncBackups;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** The part of a {@link LoadedNodeProcess} that the released jars lack. */
final class BackupFiles {

    private BackupFiles() {}

    static long backUp(SyncBackend backend, String file) {
        try {
            return SyncBackups.of(backend).backUp(Path.of(file)).fileBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static void restore(SyncBackend backend, String file) {
        try {
            SyncBackups.of(backend)
                    .withTimeout(Deployment.PROCEDURE_TIMEOUT)
                    .restore(Path.of(file), RestoreOptions.defaults());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
