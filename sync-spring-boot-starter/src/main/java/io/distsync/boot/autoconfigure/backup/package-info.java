/** Auto-configuration for backups from code and through the endpoint {@code syncbackup}. */
@NullMarked
package io.distsync.boot.autoconfigure.backup;

import org.jspecify.annotations.NullMarked;
