package io.distsync.backup;

import static java.util.Objects.requireNonNull;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.Payload;
import io.distsync.backend.TopicOptions;
import io.distsync.version.Version;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Encodes a backup file. {@link BackupReader} is its counterpart. Not thread-safe. */
final class BackupWriter {

    private final UUID id;
    private final String mode;
    private final long startedMillis;
    private final Frames.Output frames;
    private final DataOutputStream out;
    private final List<Manifest.Range> discarded = new ArrayList<>();
    private long topics;

    BackupWriter(OutputStream target, UUID id, String mode, BackupOrigin origin, long startedMillis)
            throws IOException {
        this.id = id;
        this.mode = mode;
        this.startedMillis = startedMillis;
        frames = new Frames.Output(target);
        out = new DataOutputStream(frames);
        writeLongs(id.getMostSignificantBits(), id.getLeastSignificantBits(), startedMillis);
        out.writeUTF(mode);
        OriginLabel.items(origin).forEach(this::write);
        discardFrom(0);
    }

    UUID id() {
        return id;
    }

    long bytes() {
        return frames.written();
    }

    /** Returns the number that the next topic receives. */
    long nextTopic() {
        return topics;
    }

    /** Returns the number of started topics that are not discarded. */
    long keptTopics() {
        return topics
                - discarded.stream()
                        .mapToLong(range -> range.to() - range.from())
                        .sum();
    }

    /** Withdraws the topic with this number and all later ones, because a stream cannot take back its bytes. */
    void discardFrom(long topic) {
        if (topic < topics) {
            discarded.removeIf(range -> range.from() >= topic);
            discarded.add(new Manifest.Range(topic, topics));
        }
    }

    /** Writes an item, and reports a failure of the stream as {@link UncheckedIOException}. */
    void write(Item item) {
        try {
            encode(item);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void encode(Item item) throws IOException {
        if (item instanceof Item.Start start) {
            topics++;
            TopicOptions options = start.options();
            writeName(Tags.START, start.topic());
            writeLongs(options.retention().changes(), options.retention().ageMillis(), options.idleMillis());
            out.writeBoolean(options.logPayloads());
            writeVersion(start.position());
        } else if (item instanceof Item.Put put) {
            writePut(put.entry(), put.expiry());
        } else if (item instanceof Item.Remove remove) {
            writeName(Tags.REMOVE, remove.key());
        } else if (item instanceof Item.Logged logged) {
            out.writeByte(Tags.LOGGED);
            out.writeShort(logged.changes().size());
            for (Change change : logged.changes()) {
                writeChange(change);
            }
        } else if (item instanceof Item.Fence fence) {
            writeName(Tags.FENCE, fence.name());
            writeVersion(fence.token());
        } else {
            out.writeByte(Tags.END);
            writeVersion(((Item.End) item).head());
        }
    }

    private void writePut(Entry entry, @Nullable Expiry expiry) throws IOException {
        writeName(expiry == null ? Tags.PUT : Tags.EXPIRING, entry.key());
        writeVersion(entry.version());
        writePayload(entry.payload());
        if (expiry != null) {
            out.writeUTF(requireNonNull(entry.leaseId()));
            writeLongs(expiry.remainingMillis(), expiry.deadlineMillis());
        }
    }

    private void writeChange(Change change) throws IOException {
        out.writeUTF(change.key());
        writeVersion(change.version());
        writeVersion(change.previous());
        writeLongs(
                change.previousLink(),
                change.request().sender(),
                change.request().sequence());
        out.writeByte(Tags.CAUSES.indexOf(change.cause()));
        Payload payload = change.payload();
        out.writeBoolean(payload != null);
        if (payload != null) {
            writePayload(payload);
        }
        out.writeByte(change.headers().size());
        for (Map.Entry<String, String> header : new TreeMap<>(change.headers()).entrySet()) {
            out.writeUTF(header.getKey());
            out.writeUTF(header.getValue());
        }
    }

    BackupSummary finish(Tally total, long finishedMillis) throws IOException {
        out.writeByte(Tags.TRAILER);
        writeLongs(finishedMillis, total.topics, total.entries, total.fences, total.changes);
        writeLongs(total.omittedLeases, total.omittedExpiring, total.highestEpoch, total.stateBytes);
        for (Manifest.Maximum maximum : List.of(total.largest, total.longestLease)) {
            out.writeLong(maximum.value());
            out.writeUTF(maximum.topic());
        }
        out.writeInt(discarded.size());
        for (Manifest.Range range : discarded) {
            writeLongs(range.from(), range.to());
        }
        frames.finish();
        return total.toSummary(id, mode, startedMillis, finishedMillis, bytes());
    }

    private void writeName(int tag, String name) throws IOException {
        out.writeByte(tag);
        out.writeUTF(name);
    }

    private void writeVersion(Version version) throws IOException {
        writeLongs(version.epoch(), version.revision(), version.link());
    }

    private void writePayload(Payload payload) throws IOException {
        byte[] bytes = payload.bytes();
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private void writeLongs(long... values) throws IOException {
        for (long value : values) {
            out.writeLong(value);
        }
    }
}
