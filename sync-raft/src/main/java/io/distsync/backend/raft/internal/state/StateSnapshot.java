package io.distsync.backend.raft.internal.state;

import io.distsync.backend.Change;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.support.TopicImage;
import io.distsync.version.Version;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/**
 * An unchanging copy of the {@link Topics}, and its stored form. Equal states have equal bytes.
 *
 * @param index the last log entry with a proposal
 * @param epochs the index and the epoch of each entry that opened one, oldest first; empty in a state of format 1
 */
public record StateSnapshot(
        long index,
        long logMillis,
        long droppedEpoch,
        List<Lineage> epochs,
        Map<String, Long> idleSince,
        List<TopicImage> topics) {

    // The formats of a snapshot.
    private static final int WITHOUT_EPOCHS = 1;
    private static final int WITH_EPOCHS = 2;

    public static final StateSnapshot EMPTY = new StateSnapshot(-1, 0, 0, List.of(), Map.of(), List.of());

    private static final int BUFFER_BYTES = 1 << 16;
    private static final List<Change.Cause> CAUSES =
            List.of(Change.Cause.WRITE, Change.Cause.DELETE, Change.Cause.EXPIRED);

    /** Writes the snapshot and returns the checksum that Ratis expects beside a snapshot file. */
    public MD5Hash writeTo(OutputStream target) {
        MessageDigest checksum = MD5FileUtil.newMD5();
        List<TopicImage> sorted =
                topics.stream().sorted(Comparator.comparing(TopicImage::topic)).toList();
        Encoder.write(new DigestOutputStream(target, checksum), BUFFER_BYTES, out -> {
            out.number(epochs.isEmpty() ? WITHOUT_EPOCHS : WITH_EPOCHS)
                    .number(index)
                    .number(logMillis)
                    .number(droppedEpoch);
            if (!epochs.isEmpty()) {
                out.list(epochs, epoch -> epoch.write(out));
            }
            out.map(idleSince, out::number);
            out.list(sorted, topic -> writeTopic(out, topic));
        });
        return MD5Hash.newInstance(checksum.digest());
    }

    public static StateSnapshot readFrom(InputStream source) {
        Decoder in = new Decoder(CodedInputStream.newInstance(source, BUFFER_BYTES));
        int format = in.integer();
        if (format != WITHOUT_EPOCHS && format != WITH_EPOCHS) {
            throw Decoder.unknown("snapshot format", format);
        }
        return new StateSnapshot(
                in.number(),
                in.number(),
                in.number(),
                format == WITHOUT_EPOCHS ? List.of() : in.list(() -> Lineage.read(in)),
                in.map(in::number),
                in.list(() -> readTopic(in)));
    }

    public StateDigest digest() {
        return new StateDigest(index, writeTo(OutputStream.nullOutputStream()).toString());
    }

    private static void writeTopic(Encoder out, TopicImage topic) {
        out.version(topic.base());
        List<Change> logged = new ArrayList<>();
        out.list(topic.log(), commit -> writeCommit(out, commit, logged));
        out.text(topic.topic()).version(topic.horizon());
        CommandCodec.writeOptions(out, topic.options());
        out.number(topic.nowMillis()).number(topic.lastUsedMillis());
        out.list(topic.entries(), item -> writeItem(out, item, topic.base(), logged));
        out.map(topic.fences(), out::version);
    }

    private static TopicImage readTopic(Decoder in) {
        Version base = in.version();
        List<Change> logged = new ArrayList<>();
        List<TopicImage.LoggedCommit> log = in.list(() -> readCommit(in, logged));
        return new TopicImage(
                in.text(),
                in.version(),
                CommandCodec.readOptions(in),
                in.number(),
                in.number(),
                base,
                log,
                in.list(() -> readItem(in, logged)),
                in.map(in::version));
    }

    private static void writeCommit(Encoder out, TopicImage.LoggedCommit commit, List<Change> logged) {
        out.list(
                commit.outcomes(),
                outcome -> out.optional(outcome, change -> {
                    writeChange(out, change);
                    logged.add(change);
                }));
        out.number(commit.digest()).number(commit.millis());
    }

    private static TopicImage.LoggedCommit readCommit(Decoder in, List<Change> logged) {
        @Nullable Change[] outcomes = new Change[in.integer()];
        for (int i = 0; i < outcomes.length; i++) {
            if (in.flag()) {
                Change change = readChange(in);
                outcomes[i] = change;
                logged.add(change);
            }
        }
        return new TopicImage.LoggedCommit(Arrays.asList(outcomes), in.number(), in.number());
    }

    /**
     * Refers to a change that is still in the log by its position, so each payload exists once on disk and in memory. The log of
     * a restored topic may lack the change at that position.
     */
    private static void writeItem(Encoder out, TopicImage.Item item, Version base, List<Change> logged) {
        long position = item.written().version().revision() - base.revision();
        boolean isLogged = position > 0
                && position <= logged.size()
                && Objects.equals(logged.get((int) position - 1), item.written());
        out.number(isLogged ? position : 0);
        if (!isLogged) {
            writeChange(out, item.written());
        }
        out.optional(
                item.lease(),
                lease -> out.text(lease.id()).number(lease.ttlMillis()).number(item.deadlineMillis()));
    }

    private static TopicImage.Item readItem(Decoder in, List<Change> logged) {
        int position = in.integer();
        Change written = position == 0 ? readChange(in) : logged.get(position - 1);
        return in.flag()
                ? new TopicImage.Item(written, new LeaseRule.Set(in.text(), in.number()), in.number())
                : new TopicImage.Item(written, null, Long.MAX_VALUE);
    }

    static void writeChange(Encoder out, Change change) {
        out.version(change.version()).number(change.previousLink());
        out.text(change.key()).version(change.previous());
        out.optional(change.payload(), payload -> out.bytes(payload.bytes()));
        out.number(CAUSES.indexOf(change.cause()));
        out.number(change.request().sender()).number(change.request().sequence());
        out.number(change.index()).number(change.count()).map(change.headers(), out::text);
    }

    static Change readChange(Decoder in) {
        return new Change(
                in.version(),
                in.number(),
                in.text(),
                in.version(),
                in.optional(() -> Payload.ofBytes(in.bytes())),
                CAUSES.get(in.integer()),
                new RequestId(in.number(), in.number()),
                in.integer(),
                in.integer(),
                in.map(in::text));
    }
}
