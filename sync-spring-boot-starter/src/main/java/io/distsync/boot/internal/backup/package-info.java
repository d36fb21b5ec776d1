/** The endpoint {@code syncbackup}, its downloads, and the meters of backups. */
@NullMarked
package io.distsync.boot.internal.backup;

import org.jspecify.annotations.NullMarked;
