package io.distsync.boot.internal.restore;

import io.distsync.backup.InvalidBackupException;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import java.io.IOException;
import java.nio.file.Path;

/** Explains the failures of a restore in terms of properties. */
final class RestoreFailures {

    private static final String CONTINUE =
            "Start a node with sync.restore.file and the same backup, which continues the"
                    + " restore. To give up the restore, stop all nodes and use an empty store.";

    private RestoreFailures() {}

    static SyncConfigurationException of(Path file, Exception failure) {
        String problem = failure instanceof IOException ? failure.toString() : String.valueOf(failure.getMessage());
        return create("Could not use the backup " + file + ": " + problem, action(failure), failure);
    }

    private static String action(Exception failure) {
        if (failure instanceof IOException) {
            return "Correct the path, and make the file readable on every node. If the restore is complete, remove"
                    + " sync.restore.file.";
        } else if (failure instanceof InvalidBackupException) {
            return "Copy the file again, or use another backup. A backup of a later release needs that release. This node"
                    + " has written nothing.";
        } else if (failure instanceof RejectedException) {
            return "Apply the remedy that the description names. An empty store is a new sync.prefix, a new database, or"
                    + " new Raft directories on all members. To keep the data of this store, remove sync.restore.file."
                    + " This node has written nothing.";
        } else if (failure instanceof OutcomeUnknownException) {
            return "Remove the cause. " + CONTINUE;
        }
        return "Check the store and its connection properties, or raise sync.restore.timeout. In Raft mode, start all"
                + " members at the same time. This node has written nothing.";
    }

    static SyncConfigurationException stopped(Path file, Exception failure) {
        return create("The process was stopped during the restore of " + file, CONTINUE, failure);
    }

    /** Returns the failure of each call on a store with an unfinished restore. Its cause has the failure analysis. */
    static RejectedException unfinished() {
        String problem = "The store has an unfinished restore, so it may lack data";
        return new RejectedException(
                problem + ". " + CONTINUE,
                new SyncConfigurationException(problem, "If another node is restoring, wait for it. " + CONTINUE));
    }

    private static SyncConfigurationException create(String description, String action, Exception cause) {
        SyncConfigurationException failure = new SyncConfigurationException(description, action);
        failure.initCause(cause);
        return failure;
    }
}
