package io.distsync.backend.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backup.SyncBackups;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The procedures with a backup file, which are the same in every mode. The nodes must be running. */
final class BackupProcedures {

    static final String[] BACKUP = {"Backing up the store", "Restoring a backup"};

    /** Configures an empty store for the later starts. */
    interface EmptyStore {
        void provide() throws IOException;
    }

    private BackupProcedures() {}

    static void backUpAndRestore(Deployment shop, EmptyStore store) throws IOException {
        long backupBegan = System.nanoTime();
        Path file = backUp(shop);
        shop.awaitWork();
        List<String> names = shop.stopAll();
        shop.history().permitLoss(backupBegan, System.nanoTime());
        restore(shop, names, store, file);
    }

    /** This row permits no loss. */
    static void changeMode(Deployment shop, EmptyStore store) throws IOException {
        shop.names().forEach(name -> shop.node(name).drain());
        Path file = backUp(shop);
        restore(shop, shop.stopAll(), store, file);
    }

    private static Path backUp(Deployment shop) throws IOException {
        Path file = shop.path("shop.backup");
        long bytes = shop.node(shop.names().get(0)).call(Long.class, "backup " + file);
        assertThat(SyncBackups.verify(file).fileBytes()).isEqualTo(bytes);
        return file;
    }

    private static void restore(Deployment shop, List<String> names, EmptyStore store, Path file) throws IOException {
        store.provide();
        shop.startRestoring(names, file);
        shop.restart(names.get(0));
    }
}
