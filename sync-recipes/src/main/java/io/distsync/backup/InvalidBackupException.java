package io.distsync.backup;

import io.distsync.error.NotAppliedException;

/** A file is not a backup, is truncated, damaged or extended, or has the format of a later release. */
public final class InvalidBackupException extends NotAppliedException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message and no cause. */
    public InvalidBackupException(String message) {
        super(message);
    }
}
