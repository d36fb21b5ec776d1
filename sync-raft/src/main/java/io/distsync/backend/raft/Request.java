package io.distsync.backend.raft;

import io.distsync.backend.raft.internal.disk.Peer;
import io.distsync.backend.raft.internal.state.Decoder;
import io.distsync.backend.raft.internal.state.Encoder;
import io.distsync.backend.raft.internal.state.Lineage;
import io.distsync.backend.raft.internal.state.Proposal;

/** A message to another member, outside of Ratis's own protocol. */
sealed interface Request {

    /** Asks any node for its {@link Reply.Greeting}. */
    record Hello() implements Request {}

    /** Asks a voter for its {@link Reply.Term}. */
    record Term() implements Request {}

    /** Asks the leader for a {@link Reply.ReadPoint}. The sender's current term counts as one confirmation. */
    record ReadIndex(String sender, long term, Lineage lineage) implements Request {}

    /** Asks the leader to append a proposal. */
    record Propose(Proposal proposal) implements Request {}

    /** Asks the leader to admit the sender, which succeeds for a replacement or a listener. */
    record Join(Peer peer) implements Request {}

    /** Asks the leader to add or replace a member on behalf of an operator. */
    record Add(String name, String address) implements Request {}

    /** Asks the leader to remove a member. */
    record Remove(String name) implements Request {}

    /** Asks any node for its {@link Reply.Status}. */
    record Status() implements Request {}

    /** Asks the leader of a term to hand its role to a member. */
    record Lead(String name, long term) implements Request {}

    /** Asks a member to write a snapshot, if it is still in the term. */
    record Snapshot(long term) implements Request {}

    default void write(Encoder out) {
        if (this instanceof Propose propose) {
            propose.proposal().write(out.number('P'));
        } else if (this instanceof ReadIndex read) {
            read.lineage().write(out.number('I').text(read.sender()).number(read.term()));
        } else if (this instanceof Join join) {
            join.peer().write(out.number('J'));
        } else if (this instanceof Add add) {
            out.number('A').text(add.name()).text(add.address());
        } else if (this instanceof Remove remove) {
            out.number('R').text(remove.name());
        } else if (this instanceof Lead lead) {
            out.number('L').text(lead.name()).number(lead.term());
        } else if (this instanceof Snapshot snapshot) {
            out.number('C').number(snapshot.term());
        } else if (this instanceof Status) {
            out.number('S');
        } else {
            out.number(this instanceof Hello ? 'H' : 'T');
        }
    }

    static Request read(Decoder in) {
        int tag = in.integer();
        return switch (tag) {
            case 'P' -> new Propose(Proposal.read(in));
            case 'I' -> new ReadIndex(in.text(), in.number(), Lineage.read(in));
            case 'J' -> new Join(Peer.read(in));
            case 'A' -> new Add(in.text(), in.text());
            case 'R' -> new Remove(in.text());
            case 'L' -> new Lead(in.text(), in.number());
            case 'C' -> new Snapshot(in.number());
            case 'S' -> new Status();
            case 'H' -> new Hello();
            case 'T' -> new Term();
            default -> throw Decoder.unknown("request", tag);
        };
    }
}
