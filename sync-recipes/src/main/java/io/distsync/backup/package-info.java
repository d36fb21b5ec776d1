/**
 * Backs up a running store into one file, and restores that file into an empty store of any mode. Start at {@link
 * io.distsync.backup.SyncBackups}. The decision record {@code docs/adr/0045-backup-and-restore.md} defines the file format.
 *
 * <p>Read the implementation in this order:
 *
 * <ol>
 *   <li>{@code BackupRun} copies a busy store with a {@code SnapshotCopy}, or on Redis with an {@code EntryCut}.
 *   <li>{@code BackupWriter} and {@code BackupReader} write and read the {@code Frames} of the file.
 *   <li>{@code RestoreRun} loads the topics after the {@code TargetCheck}, under a {@code RestoreMarker}.
 *   <li>{@code ImportRun} copies entries into a running cluster, as the {@code ImportRule} decides.
 * </ol>
 */
@NullMarked
package io.distsync.backup;

import org.jspecify.annotations.NullMarked;
