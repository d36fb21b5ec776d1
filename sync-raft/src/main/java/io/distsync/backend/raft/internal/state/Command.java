package io.distsync.backend.raft.internal.state;

import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.Lease;
import io.distsync.backend.Page;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicPart;
import io.distsync.backend.Turns;
import io.distsync.error.RejectedException;
import io.distsync.version.Version;
import java.util.List;

/**
 * An operation in the Raft log. Every member applies it with the same result.
 *
 * @param <R> the type of the result
 */
public sealed interface Command<R> {

    R applyTo(Topics topics);

    /** Applies a commit, and creates its topic if necessary. */
    record Write(Commit commit) implements Command<CommitResult> {
        @Override
        public CommitResult applyTo(Topics topics) {
            return topics.commit(commit);
        }
    }

    /** Reads a topic after expiring its overdue entries. The read also restarts the topic's idle time. */
    record Read(String topic, Selection selection) implements Command<Page> {
        @Override
        public Page applyTo(Topics topics) {
            return topics.read(topic, selection);
        }
    }

    /** Renews leases and returns those that are gone. */
    record Renew(List<Lease> leases) implements Command<List<Lease>> {
        @Override
        public List<Lease> applyTo(Topics topics) {
            return topics.renew(leases);
        }
    }

    /** Sweeps topics and returns whether overdue entries remain. Without topics, it only advances the log time. */
    record Sweep(List<String> names) implements Command<Boolean> {
        @Override
        public Boolean applyTo(Topics topics) {
            return topics.sweep(names);
        }
    }

    /**
     * Tells all members about a place in a queue for turns. It leaves the state unchanged, and is stored as a {@link Sweep}
     * without topics.
     */
    record Queue(Step step, Turns.Place place) implements Command<Boolean> {

        /** The names are part of the log format. */
        public enum Step {
            APPEND,
            RENEW,
            LEAVE
        }

        @Override
        public Boolean applyTo(Topics topics) {
            return false;
        }
    }

    /** Opens a new epoch for all topics and returns it. */
    record OpenEpoch() implements Command<Long> {

        @Override
        public Long applyTo(Topics topics) {
            return topics.openEpoch();
        }
    }

    /** Takes the place of a commit or a load that the leader did not admit, and fails it. */
    record Reject(String reason) implements Command<CommitResult> {

        @Override
        public CommitResult applyTo(Topics topics) {
            throw new RejectedException(reason);
        }
    }

    /** Trims all but the recent changes of topics, to free memory. Returns the freed bytes. */
    record Trim(List<String> names) implements Command<Long> {

        @Override
        public Long applyTo(Topics topics) {
            return topics.trim(names);
        }
    }

    /** Stores a part of a restored topic, and returns whether it was applied. */
    record Load(TopicPart part) implements Command<Boolean> {

        @Override
        public Boolean applyTo(Topics topics) {
            return topics.load(part);
        }
    }

    /** Gives all later changes at least this epoch, and returns the epoch that is then open. */
    record RaiseEpoch(long minimum) implements Command<Long> {

        @Override
        public Long applyTo(Topics topics) {
            return topics.raiseEpoch(minimum);
        }
    }

    /** Discards the log of an empty topic, and returns whether it did so. */
    record Purge(String topic, Version head, long idleMillis) implements Command<Boolean> {
        @Override
        public Boolean applyTo(Topics topics) {
            return topics.purge(topic, head, idleMillis);
        }
    }

    /** Changes nothing. Each member computes the digest of its state at this entry. */
    record Digest() implements Command<Digest> {

        @Override
        public Digest applyTo(Topics topics) {
            return this;
        }
    }
}
