package io.distsync.internal.backend.feed;

import io.distsync.backend.Change;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Entry;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The entries that a write has found in the store and has not changed.
 *
 * @param head a position at which the store had these entries
 * @param absentKeys the keys without an entry
 */
public record UnchangedEntries(Version head, List<Entry> entries, List<String> absentKeys) {

    public static final UnchangedEntries NONE = new UnchangedEntries(Version.ABSENT, List.of(), List.of());

    /**
     * Returns what the reply proves about the keys that the commit has checked or deleted without changing them.
     *
     * @param checked returns the payload of an entry whose version the commit has checked, or {@code null} if it is unknown
     */
    public static UnchangedEntries of(Commit commit, CommitResult reply, Function<String, @Nullable Payload> checked) {
        UnchangedEntries found = new UnchangedEntries(reply.head(), new ArrayList<>(), new ArrayList<>());
        if (reply instanceof CommitResult.Conflict conflict) {
            conflict.failed().forEach(found::addFailed);
        } else if (reply instanceof CommitResult.Committed committed) {
            found.addUnchanged(commit, committed, checked);
        }
        return found;
    }

    private void addFailed(CommitResult.FailedCheck failed) {
        if (failed.entry() != null) {
            entries.add(failed.entry());
        } else if (failed.check() instanceof Check.VersionIs check) {
            absentKeys.add(check.key());
        } else if (failed.check() instanceof Check.Exists check) {
            absentKeys.add(check.key());
        }
    }

    private void addUnchanged(
            Commit commit, CommitResult.Committed committed, Function<String, @Nullable Payload> checked) {
        Set<String> settled = new HashSet<>();
        for (Change change : committed.outcomes()) {
            if (change != null) {
                settled.add(change.key());
            }
        }
        for (Mutation mutation : commit.mutations()) {
            if (mutation instanceof Mutation.Delete delete && settled.add(delete.key())) {
                absentKeys.add(delete.key());
            }
        }
        for (Check each : commit.checks()) {
            if (each instanceof Check.VersionIs check && settled.add(check.key())) {
                Payload payload = checked.apply(check.key());
                if (check.version().isAbsent()) {
                    absentKeys.add(check.key());
                } else if (payload != null) {
                    entries.add(new Entry(check.key(), payload, check.version(), null));
                }
            }
        }
    }

    public boolean isEmpty() {
        return entries.isEmpty() && absentKeys.isEmpty();
    }
}
