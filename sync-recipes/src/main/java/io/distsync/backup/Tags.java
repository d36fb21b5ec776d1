package io.distsync.backup;

import io.distsync.backend.Change;
import java.util.List;

/** The first byte of each record in format 1. */
final class Tags {

    static final int START = 'T';
    static final int PUT = 'P';
    static final int EXPIRING = 'X';
    static final int REMOVE = 'R';
    static final int LOGGED = 'C';
    static final int FENCE = 'F';
    static final int END = 'E';
    static final int TRAILER = 'Z';

    /** The causes of changes, by their stored number. */
    static final List<Change.Cause> CAUSES = List.of(Change.Cause.WRITE, Change.Cause.DELETE, Change.Cause.EXPIRED);

    private Tags() {}
}
