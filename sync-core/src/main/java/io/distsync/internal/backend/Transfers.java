package io.distsync.internal.backend;

import io.distsync.backend.Change;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.CommitResult.FailedCheck;
import io.distsync.backend.Entry;
import io.distsync.backend.History;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Copies requests and replies as a network does: the copy of a payload has its bytes, but not its object. */
public final class Transfers {

    private Transfers() {}

    /** Returns the commit as a remote store receives it. */
    public static Commit commit(Commit commit) {
        return new Commit(
                commit.topic(),
                commit.request(),
                commit.known(),
                commit.checks(),
                commit.mutations().stream().map(Transfers::mutation).toList(),
                commit.selection(),
                commit.options(),
                commit.headers(),
                commit.parts());
    }

    static CommitResult result(CommitResult result) {
        if (result instanceof CommitResult.Committed committed) {
            List<@Nullable Change> outcomes = new ArrayList<>();
            for (Change outcome : committed.outcomes()) {
                outcomes.add(outcome == null ? null : change(outcome));
            }
            return new CommitResult.Committed(committed.head(), outcomes, page(committed.selected()));
        }
        if (result instanceof CommitResult.Conflict conflict) {
            List<FailedCheck> failed =
                    conflict.failed().stream().map(Transfers::check).toList();
            return new CommitResult.Conflict(conflict.head(), failed, page(conflict.selected()));
        }
        if (result instanceof CommitResult.Partial partial) {
            List<FailedCheck> failed =
                    partial.failed().stream().map(Transfers::check).toList();
            return new CommitResult.Partial(
                    (CommitResult.Committed) result(partial.applied()), partial.skipped(), failed);
        }
        return result;
    }

    static Page page(Page page) {
        return new Page(
                page.head(), page.entries().stream().map(Transfers::entry).toList(), page.more());
    }

    static History history(History history) {
        return history instanceof History.Changes found
                ? new History.Changes(changes(found.changes()), found.head())
                : history;
    }

    static List<Change> changes(List<Change> changes) {
        return changes.stream().map(Transfers::change).toList();
    }

    private static Mutation mutation(Mutation mutation) {
        if (mutation instanceof Mutation.Put put) {
            return Mutation.put(put.key(), payload(put.payload()), put.lease());
        }
        if (mutation instanceof Mutation.PutSequential put) {
            return Mutation.putSequential(put.prefix(), payload(put.payload()), put.lease());
        }
        return mutation;
    }

    private static FailedCheck check(FailedCheck failed) {
        Entry entry = failed.entry();
        return entry == null ? failed : new FailedCheck(failed.check(), entry(entry), failed.fence());
    }

    private static Entry entry(Entry entry) {
        return new Entry(entry.key(), payload(entry.payload()), entry.version(), entry.leaseId());
    }

    private static Change change(Change change) {
        Payload payload = change.payload();
        return new Change(
                change.version(),
                change.previousLink(),
                change.key(),
                change.previous(),
                payload == null ? null : payload(payload),
                change.cause(),
                change.request(),
                change.index(),
                change.count(),
                change.headers());
    }

    private static Payload payload(Payload payload) {
        return Payload.ofBytes(payload.bytes().clone());
    }
}
