package io.distsync.release;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands for the records of backups, of lost data and of failures, which release 0.3.0 added. */
interface RecoveryCommands {

    /** Writes a backup that names its application. */
    void backUpAs(String application, String file);

    /** Returns the application that a backup file names. */
    String applicationOf(String file);

    /** Describes each backup that the store has recorded. */
    List<String> backupHistory();

    /** Checks the store, and describes its unacknowledged loss if it has one. */
    @Nullable
    String checkForLoss();

    /** Acknowledges the loss that the last check has found. */
    boolean acknowledgeLoss();

    /** Describes the projections in the inventory, with the stored causes of their failures. */
    String projectionInventory();
}
