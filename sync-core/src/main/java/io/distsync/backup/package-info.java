/**
 * Backs up a running store into one file, and restores that file into an empty store of any mode. Start at {@link
 * io.distsync.backup.SyncBackups}. The decision record {@code docs/adr/0045-backup-and-restore.md} defines the file format.
 */
@NullMarked
package io.distsync.backup;

import org.jspecify.annotations.NullMarked;
