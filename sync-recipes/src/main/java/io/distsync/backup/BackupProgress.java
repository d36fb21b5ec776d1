package io.distsync.backup;

/**
 * The progress of a backup or a restore.
 *
 * @param topics the number of topics that this phase has reached
 * @param bytes the number of bytes of the file that this phase has written or read
 * @param totalBytes the size of the file, or -1 during a backup
 */
public record BackupProgress(Phase phase, long topics, long bytes, long totalBytes) {

    /** A step of a backup or a restore. */
    public enum Phase {
        /** A backup reads the store. */
        COPYING,
        /** A restore checks the file. */
        VERIFYING,
        /** A restore waits for the node that imports. */
        WAITING_FOR_NODE,
        /** A restore writes the store. */
        LOADING,
        /** A restore waits until the leases of the old cluster have ended. */
        WAITING_FOR_LEASES,
        /** A restore checks that the store has every topic. */
        CONFIRMING
    }
}
