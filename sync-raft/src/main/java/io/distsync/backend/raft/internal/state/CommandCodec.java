package io.distsync.backend.raft.internal.state;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.Entry;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicPart;
import io.distsync.backend.Turns;
import java.util.List;

/** The stored form of commands. The tags are part of the log format and must keep their meaning. */
public final class CommandCodec {

    private CommandCodec() {}

    public static byte[] encode(Command<?> command) {
        return Encoder.encode(out -> {
            if (command instanceof Command.Write write) {
                writeCommit(out.number('W'), write.commit());
            } else if (command instanceof Command.Read read) {
                writeSelection(out.number('R').text(read.topic()), read.selection());
            } else if (command instanceof Command.Renew renew) {
                out.number('L')
                        .list(
                                renew.leases(),
                                lease -> out.text(lease.topic())
                                        .text(lease.key())
                                        .text(lease.id()));
            } else if (command instanceof Command.OpenEpoch) {
                out.number('E');
            } else if (command instanceof Command.Reject reject) {
                out.number('X').text(reject.reason());
            } else if (command instanceof Command.Trim trim) {
                out.number('T').list(trim.names(), out::text);
            } else if (command instanceof Command.Digest) {
                out.number('D');
            } else if (command instanceof Command.Load load) {
                writePart(out.number('P'), load.part());
            } else if (command instanceof Command.RaiseEpoch raise) {
                out.number('M').number(raise.minimum());
            } else if (command instanceof Command.Purge purge) {
                out.number('U').text(purge.topic()).version(purge.head()).number(purge.idleMillis());
            } else if (command instanceof Command.Queue queue) {
                writeQueue(out.number('S').list(List.<String>of(), out::text), queue);
            } else {
                out.number('S').list(((Command.Sweep) command).names(), out::text);
            }
        });
    }

    public static Command<?> decode(byte[] bytes) {
        Decoder in = new Decoder(bytes);
        int tag = in.integer();
        return switch (tag) {
            case 'W' -> new Command.Write(readCommit(in));
            case 'R' -> new Command.Read(in.text(), readSelection(in));
            case 'L' -> new Command.Renew(in.list(() -> new Lease(in.text(), in.text(), in.text())));
            case 'S' -> readSweepOrQueue(in);
            case 'E' -> new Command.OpenEpoch();
            case 'X' -> new Command.Reject(in.text());
            case 'T' -> new Command.Trim(in.list(in::text));
            case 'D' -> new Command.Digest();
            case 'P' -> new Command.Load(readPart(in));
            case 'M' -> new Command.RaiseEpoch(in.number());
            case 'U' -> new Command.Purge(in.text(), in.version(), in.number());
            default -> throw Decoder.unknown("command", tag);
        };
    }

    private static void writeQueue(Encoder out, Command.Queue queue) {
        Turns.Place place = queue.place();
        out.text(queue.step().name()).text(place.topic());
        out.number(place.id().sender()).number(place.id().sequence()).list(place.keys(), out::text);
    }

    /** A place follows the names of a sweep. */
    private static Command<?> readSweepOrQueue(Decoder in) {
        List<String> names = in.list(in::text);
        if (!in.hasMore()) {
            return new Command.Sweep(names);
        }
        return new Command.Queue(
                Command.Queue.Step.valueOf(in.text()),
                new Turns.Place(in.text(), new RequestId(in.number(), in.number()), in.list(in::text)));
    }

    private static void writeCommit(Encoder out, Commit commit) {
        out.text(commit.topic());
        out.number(commit.request().sender()).number(commit.request().sequence());
        out.version(commit.known());
        out.list(commit.checks(), check -> writeCheck(out, check));
        out.list(commit.mutations(), mutation -> writeMutation(out, mutation));
        writeSelection(out, commit.selection());
        writeOptions(out, commit.options());
        out.list(commit.headers(), headers -> out.map(headers, out::text));
    }

    private static Commit readCommit(Decoder in) {
        return new Commit(
                in.text(),
                new RequestId(in.number(), in.number()),
                in.version(),
                in.list(() -> readCheck(in)),
                in.list(() -> readMutation(in)),
                readSelection(in),
                readOptions(in),
                in.list(() -> in.map(in::text)));
    }

    private static void writePart(Encoder out, TopicPart part) {
        out.text(part.topic()).number(part.index()).flag(part.last());
        writeOptions(out, part.options());
        out.version(part.position());
        out.list(part.log(), change -> StateSnapshot.writeChange(out, change));
        out.list(part.entries(), entry -> writeEntry(out, entry));
        out.list(part.removedKeys(), out::text).map(part.fences(), out::version).map(part.leaseMillis(), out::number);
    }

    private static void writeEntry(Encoder out, Entry entry) {
        String leaseId = entry.leaseId();
        out.text(entry.key())
                .bytes(entry.payload().bytes())
                .version(entry.version())
                .flag(leaseId != null);
        if (leaseId != null) {
            out.text(leaseId);
        }
    }

    private static TopicPart readPart(Decoder in) {
        return new TopicPart(
                in.text(),
                in.number(),
                in.flag(),
                readOptions(in),
                in.version(),
                in.list(() -> StateSnapshot.readChange(in)),
                in.list(() ->
                        new Entry(in.text(), Payload.ofBytes(in.bytes()), in.version(), in.flag() ? in.text() : null)),
                in.list(in::text),
                in.map(in::version),
                in.map(in::number));
    }

    private static void writeCheck(Encoder out, Check check) {
        if (check instanceof Check.VersionIs versionIs) {
            out.number('V').text(versionIs.key()).version(versionIs.version());
        } else if (check instanceof Check.Fence fence) {
            out.number('F').text(fence.name()).version(fence.token());
        } else {
            out.number('E').text(((Check.Exists) check).key());
        }
    }

    private static Check readCheck(Decoder in) {
        int tag = in.integer();
        return switch (tag) {
            case 'V' -> Check.versionIs(in.text(), in.version());
            case 'F' -> Check.fence(in.text(), in.version());
            case 'E' -> Check.exists(in.text());
            default -> throw Decoder.unknown("check", tag);
        };
    }

    private static void writeMutation(Encoder out, Mutation mutation) {
        if (mutation instanceof Mutation.Put put) {
            writeLease(out.number('P').text(put.key()).bytes(put.payload().bytes()), put.lease());
        } else if (mutation instanceof Mutation.PutSequential put) {
            writeLease(out.number('S').text(put.prefix()).bytes(put.payload().bytes()), put.lease());
        } else if (mutation instanceof Mutation.Add add) {
            writeLease(out.number('A').text(add.key()).number(add.delta()), add.lease());
        } else {
            out.number('D').text(((Mutation.Delete) mutation).key());
        }
    }

    private static Mutation readMutation(Decoder in) {
        int tag = in.integer();
        return switch (tag) {
            case 'P' -> Mutation.put(in.text(), Payload.ofBytes(in.bytes()), readLease(in));
            case 'S' -> Mutation.putSequential(in.text(), Payload.ofBytes(in.bytes()), readLease(in));
            case 'A' -> Mutation.add(in.text(), in.number(), readLease(in));
            case 'D' -> Mutation.delete(in.text());
            default -> throw Decoder.unknown("mutation", tag);
        };
    }

    private static void writeLease(Encoder out, LeaseRule lease) {
        if (lease instanceof LeaseRule.Set set) {
            out.number('S').text(set.id()).number(set.ttlMillis());
        } else {
            out.number(lease instanceof LeaseRule.Keep ? 'K' : 'N');
        }
    }

    private static LeaseRule readLease(Decoder in) {
        int tag = in.integer();
        return switch (tag) {
            case 'S' -> new LeaseRule.Set(in.text(), in.number());
            case 'K' -> LeaseRule.keep();
            case 'N' -> LeaseRule.none();
            default -> throw Decoder.unknown("lease rule", tag);
        };
    }

    private static void writeSelection(Encoder out, Selection selection) {
        if (selection == Selection.none()) {
            out.number('N');
        } else if (selection instanceof Selection.Range range) {
            out.number('R').text(range.prefix()).optional(range.after(), out::text);
            out.number(range.limit()).flag(range.order() == Selection.Order.ASCENDING);
        } else {
            out.number('K').list(((Selection.Keys) selection).keys(), out::text);
        }
    }

    private static Selection readSelection(Decoder in) {
        int tag = in.integer();
        return switch (tag) {
            case 'N' -> Selection.none();
            case 'R' ->
                new Selection.Range(
                        in.text(),
                        in.optional(in::text),
                        in.integer(),
                        in.flag() ? Selection.Order.ASCENDING : Selection.Order.DESCENDING);
            case 'K' -> Selection.keys(in.list(in::text));
            default -> throw Decoder.unknown("selection", tag);
        };
    }

    static void writeOptions(Encoder out, TopicOptions options) {
        out.number(options.retention().changes()).number(options.retention().ageMillis());
        out.flag(options.logPayloads()).number(options.idleMillis());
    }

    static TopicOptions readOptions(Decoder in) {
        var options = new TopicOptions(new TopicOptions.Retention(in.number(), in.number()), in.flag(), in.number());
        return options.equals(TopicOptions.defaults()) ? TopicOptions.defaults() : options;
    }
}
