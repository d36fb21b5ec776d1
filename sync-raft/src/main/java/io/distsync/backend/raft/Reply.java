package io.distsync.backend.raft;

import static java.util.Objects.requireNonNull;

import io.distsync.backend.raft.internal.disk.Identity;
import io.distsync.backend.raft.internal.state.Decoder;
import io.distsync.backend.raft.internal.state.Encoder;
import io.distsync.backend.raft.internal.state.Lineage;
import io.distsync.backend.raft.internal.state.StateDigest;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The reply to a {@link Request}. Failures are replies too. */
sealed interface Reply {

    /** The format of the log, which a greeting announces. */
    int LOG_FORMAT = 3;

    /** The request succeeded. */
    record Done() implements Reply {}

    /**
     * A node's identity and the sorted names of its configured voters.
     *
     * @param hasMajority whether a majority has recently confirmed the node's state
     */
    record Greeting(Identity identity, List<String> voters, boolean hasMajority, Lineage lineage) implements Reply {}

    /** A member's current term, the latest digest of its state, and its wall clock. */
    record Term(long term, @Nullable StateDigest digest, Instant clock) implements Reply {}

    /** A log index that covers every write completed before the request, and the leader's log time. */
    record ReadPoint(long index, long logMillis) implements Reply {}

    /** The part of a member's {@link RaftStatus} that describes the member itself. */
    record Status(
            RaftStatus.Role role,
            long term,
            long commitIndex,
            long appliedIndex,
            long snapshotIndex,
            boolean hasMajority,
            @Nullable String problem)
            implements Reply {

        static Status of(RaftStatus status) {
            return new Status(
                    status.role(),
                    status.term(),
                    status.commitIndex(),
                    status.appliedIndex(),
                    status.snapshotIndex(),
                    status.hasMajority(),
                    status.problem());
        }
    }

    /** The request had no effect, because it names a term that is not the current one. */
    record Stale(String reason) implements Reply {

        static Stale of(long expected, long actual) {
            return new Stale("the term is " + actual + ", not " + expected);
        }
    }

    /** The request had no effect, and a retry may succeed. */
    record Unavailable(String reason) implements Reply {}

    /** The request had no effect, and a retry would not help. */
    record Rejected(String reason) implements Reply {}

    /** The request may have had an effect. */
    record Unknown(String reason) implements Reply {}

    /** Returns the reason of a failure, and an empty string for other replies. */
    default String reason() {
        return "";
    }

    default void write(Encoder out) {
        if (this instanceof Done) {
            out.number('D');
        } else if (this instanceof ReadPoint point) {
            out.number('P').number(point.index()).number(point.logMillis());
        } else if (this instanceof Term term) {
            out.number('T').number(term.term()).optional(term.digest(), digest -> digest.write(out));
            out.flag(true).number(term.clock().toEpochMilli()); // The format makes the clock optional.
        } else if (this instanceof Greeting greeting) {
            greeting.identity().write(out.number('G'));
            out.list(greeting.voters(), out::text).number(LOG_FORMAT).flag(greeting.hasMajority());
            greeting.lineage().write(out);
        } else if (this instanceof Status status) {
            out.number('S').text(status.role().name()).number(status.term());
            out.number(status.commitIndex()).number(status.appliedIndex()).number(status.snapshotIndex());
            out.flag(status.hasMajority()).optional(status.problem(), out::text);
        } else if (this instanceof Stale) {
            out.number('O').text(reason());
        } else if (this instanceof Unknown) {
            out.number('?').text(reason());
        } else {
            out.number(this instanceof Rejected ? 'R' : 'U').text(reason());
        }
    }

    static Reply read(Decoder in) {
        int tag = in.integer();
        return switch (tag) {
            case 'D' -> new Done();
            case 'P' -> new ReadPoint(in.number(), in.number());
            case 'T' ->
                new Term(
                        in.number(),
                        in.optional(() -> StateDigest.read(in)),
                        requireNonNull(in.optional(() -> Instant.ofEpochMilli(in.number()))));
            case 'G' -> readGreeting(in);
            case 'S' ->
                new Status(
                        RaftStatus.Role.valueOf(in.text()),
                        in.number(),
                        in.number(),
                        in.number(),
                        in.number(),
                        in.flag(),
                        in.optional(in::text));
            case 'O' -> new Stale(in.text());
            case '?' -> new Unknown(in.text());
            case 'R' -> new Rejected(in.text());
            case 'U' -> new Unavailable(in.text());
            default -> throw Decoder.unknown("reply", tag);
        };
    }

    private static Reply readGreeting(Decoder in) {
        Identity identity = Identity.read(in);
        List<String> voters = in.list(in::text);
        return in.hasMore() && in.integer() >= LOG_FORMAT
                ? new Greeting(identity, voters, in.flag(), Lineage.read(in))
                : new Rejected("it runs a release that cannot read the log; stop all members, and upgrade them");
    }
}
