package io.distsync.backup;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.TopicOptions;
import io.distsync.internal.backend.LeaseChoice;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UTFDataFormatException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Decodes a backup file once, from its start. {@link BackupWriter} is its counterpart. Not thread-safe. */
final class BackupReader {

    private final Frames.Input frames;
    private final DataInputStream in;
    private final UUID id;
    private final long startedMillis;
    private final String mode;
    private BackupOrigin origin = BackupOrigin.UNKNOWN;
    private boolean inLabel;

    BackupReader(Frames.Input frames) throws IOException {
        this.frames = frames;
        in = new DataInputStream(frames);
        id = decode(() -> new UUID(in.readLong(), in.readLong()));
        startedMillis = decode(in::readLong);
        mode = decode(in::readUTF);
    }

    UUID id() {
        return id;
    }

    /** Reads only as far as the origin. */
    BackupOrigin readOrigin() throws IOException {
        boolean more = true;
        while (more) {
            more = next().isPresent() && inLabel;
        }
        return origin;
    }

    /** Returns the next item, or nothing if the trailer follows. */
    Optional<Item> next() throws IOException {
        Item item = readItem().orElse(null);
        if (item instanceof Item.Start start) {
            inLabel = OriginLabel.startsWith(start);
        } else if (inLabel && item instanceof Item.Put put) {
            origin = OriginLabel.add(origin, put.entry());
        }
        return Optional.ofNullable(item);
    }

    private Optional<Item> readItem() throws IOException {
        return decode(() -> switch (in.readUnsignedByte()) {
            case Tags.START -> Optional.of(readStart());
            case Tags.PUT -> Optional.of(readPut());
            case Tags.EXPIRING -> Optional.of(readExpiring());
            case Tags.REMOVE -> Optional.of(new Item.Remove(readKey()));
            case Tags.LOGGED -> Optional.of(readCommit());
            case Tags.FENCE -> Optional.of(new Item.Fence(readKey(), readVersion()));
            case Tags.END -> Optional.of(new Item.End(readVersion()));
            case Tags.TRAILER -> Optional.empty();
            default -> throw frames.damaged();
        });
    }

    private Item readStart() throws IOException {
        String topic = Limits.checkTopic(in.readUTF());
        TopicOptions.Retention retention = new TopicOptions.Retention(in.readLong(), in.readLong());
        long idleMillis = in.readLong();
        return new Item.Start(topic, new TopicOptions(retention, in.readBoolean(), idleMillis), readVersion());
    }

    private Item readPut() throws IOException {
        String key = readKey();
        Version version = readVersion();
        return new Item.Put(new Entry(key, readPayload(), version, null), null);
    }

    private Item readExpiring() throws IOException {
        String key = readKey();
        Version version = readVersion();
        Payload payload = readPayload();
        LeaseRule.Set lease = new LeaseRule.Set(in.readUTF(), in.readLong());
        return new Item.Put(
                new Entry(key, payload, version, LeaseChoice.idOfRemainder(lease.id())),
                new Expiry(lease.ttlMillis(), in.readLong()));
    }

    private Item readCommit() throws IOException {
        int count = in.readUnsignedShort();
        if (count < 1 || count > Limits.MAX_MUTATIONS) {
            throw frames.damaged();
        }
        List<Change> changes = new ArrayList<>(count);
        for (int index = 0; index < count; index++) {
            changes.add(readChange(index, count));
        }
        return new Item.Logged(changes);
    }

    private Change readChange(int index, int count) throws IOException {
        String key = readKey();
        Version version = readVersion();
        Version previous = readVersion();
        long previousLink = in.readLong();
        RequestId request = new RequestId(in.readLong(), in.readLong());
        Change.Cause cause = Tags.CAUSES.get(in.readUnsignedByte());
        Payload payload = in.readBoolean() ? readPayload() : null;
        Map<String, String> headers = new HashMap<>();
        for (int i = in.readUnsignedByte(); i > 0; i--) {
            headers.put(in.readUTF(), in.readUTF());
        }
        return new Change(version, previousLink, key, previous, payload, cause, request, index, count, headers);
    }

    /** Reads the trailer, and checks that the file ends behind it. */
    Manifest finish() throws IOException {
        return decode(() -> {
            long finishedMillis = in.readLong();
            Tally total = readTally();
            List<Manifest.Range> discarded = new ArrayList<>();
            for (int i = in.readInt(); i > 0; i--) {
                discarded.add(new Manifest.Range(in.readLong(), in.readLong()));
            }
            frames.requireEnd();
            BackupSummary summary = total.toSummary(id, mode, startedMillis, finishedMillis, frames.offset());
            return new Manifest(summary, origin, total.largest, total.longestLease, total.stateBytes, discarded);
        });
    }

    private Tally readTally() throws IOException {
        Tally total = new Tally();
        total.topics = in.readLong();
        total.entries = in.readLong();
        total.fences = in.readLong();
        total.changes = in.readLong();
        total.omittedLeases = in.readLong();
        total.omittedExpiring = in.readLong();
        total.highestEpoch = in.readLong();
        total.stateBytes = in.readLong();
        total.largest = new Manifest.Maximum(in.readLong(), in.readUTF());
        total.longestLease = new Manifest.Maximum(in.readLong(), in.readUTF());
        return total;
    }

    private String readKey() throws IOException {
        return Limits.checkKey(in.readUTF());
    }

    private Version readVersion() throws IOException {
        return new Version(in.readLong(), in.readLong(), in.readLong());
    }

    private Payload readPayload() throws IOException {
        int length = in.readInt();
        byte[] bytes = in.readNBytes(length); // allocates only what the file really holds
        if (bytes.length < length) {
            throw frames.damaged();
        }
        return Payload.ofBytes(bytes);
    }

    /** Refuses records that are malformed although their checksums match. */
    private <T> T decode(Decoder<T> decoder) throws IOException {
        try {
            return decoder.decode();
        } catch (EOFException | UTFDataFormatException | IllegalArgumentException | IndexOutOfBoundsException e) {
            InvalidBackupException damaged = frames.damaged();
            damaged.initCause(e);
            throw damaged;
        }
    }

    private interface Decoder<T> {
        T decode() throws IOException;
    }
}
