package io.distsync.backend.raft;

import java.util.List;

/** The reply to a {@link Request}. Failures are replies too. */
sealed interface Reply {

    /** The request succeeded. */
    record Done() implements Reply {}

    /** A node's identity and the sorted names of its configured voters. */
    record Greeting(Identity identity, List<String> voters) implements Reply {}

    /** A voter's current term. */
    record Term(long term) implements Reply {}

    /** A log index that covers every write completed before the request, and the leader's log time. */
    record ReadPoint(long index, long logMillis) implements Reply {}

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
            out.number('T').number(term.term());
        } else if (this instanceof Greeting greeting) {
            greeting.identity().write(out.number('G'));
            out.list(greeting.voters(), out::text);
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
            case 'T' -> new Term(in.number());
            case 'G' -> new Greeting(Identity.read(in), in.list(in::text));
            case '?' -> new Unknown(in.text());
            case 'R' -> new Rejected(in.text());
            case 'U' -> new Unavailable(in.text());
            default -> throw Decoder.unknown("reply", tag);
        };
    }
}
