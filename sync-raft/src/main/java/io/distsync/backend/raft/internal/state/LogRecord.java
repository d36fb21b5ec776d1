package io.distsync.backend.raft.internal.state;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * The content of a Raft log entry: a proposal with the leader's clocks.
 *
 * @param logMillis the log time, which decides all expiries
 * @param wallMillis the leader's wall clock, which only provides the epochs of new topics
 */
public record LogRecord(long logMillis, long wallMillis, Proposal proposal) {

    private static final int FORMAT = 1;

    public byte[] encode() {
        return Encoder.encode(
                out -> proposal.write(out.number(FORMAT).number(logMillis).number(wallMillis)));
    }

    public static LogRecord of(LogEntryProto entry) {
        Decoder in = new Decoder(entry.getStateMachineLogEntry().getLogData().newCodedInput());
        in.expectFormat("log entry", FORMAT);
        return new LogRecord(in.number(), in.number(), Proposal.read(in));
    }
}
