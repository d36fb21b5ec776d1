package io.distsync.backend.raft.internal.disk;

import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.thirdparty.com.google.common.base.Throwables;

/** Thrown when the files of a member are damaged, so that the member may have lost entries that it acknowledged. */
public final class DamageException extends IOException {

    private static final long serialVersionUID = 1L;

    private final long entryIndex;

    /** Reports damage that discarding the end of the log cannot repair. */
    DamageException(String message) {
        this(message, -1);
    }

    /** Reports a log that is intact before the entry with the given index. */
    DamageException(String message, long entryIndex) {
        super(message);
        this.entryIndex = entryIndex;
    }

    /** Returns the damage among the causes of a failure, if there is any. */
    public static Optional<DamageException> among(Throwable failure) {
        return Throwables.getCausalChain(failure).stream()
                .filter(DamageException.class::isInstance)
                .map(DamageException.class::cast)
                .findFirst();
    }

    /** Returns the index of the first damaged log entry, or -1. */
    public long entryIndex() {
        return entryIndex;
    }

    /** Returns what an operator can do if no other member can replace the files. */
    public String remedy() {
        return entryIndex < 0
                ? "restore a backup"
                : "restore a backup, or start with sync.raft.discard-log-from=" + entryIndex
                        + " (Builder.discardLogFrom) to keep a copy and discard the log from that entry on, which"
                        + " may lose acknowledged writes";
    }
}
