package io.distsync.event;

import io.distsync.InternalRawMap;
import io.distsync.error.UndecodableStateException;
import io.distsync.log.LogEvent;
import io.distsync.log.Text;
import io.distsync.version.Version;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads and writes the snapshots of one decider. A snapshot is only a cache, so its failures never fail a command. */
record Snapshots<S>(Class<S> type, String schema, int everyEvents) {

    private static final Logger log = LoggerFactory.getLogger(Snapshots.class);

    Snapshots {
        Objects.requireNonNull(type, "type");
        Arguments.name("snapshot schema", schema);
        Arguments.atLeast("everyEvents", everyEvents, 1);
    }

    /** Returns nothing for a snapshot that is discarded, undecodable or of another schema. */
    Optional<Aggregate<S>> decode(InternalRawMap topic, String stream, byte[] value) {
        try {
            return Binary.decode(Keys.snapshot(stream), value, in -> {
                if (!in.readText().equals(schema)) {
                    return Optional.empty();
                }
                long version = Arguments.atLeast("version", in.readNumber(), 1);
                Version position = in.readVersion();
                return Optional.of(new Aggregate<>(topic.format(type).decode(in.readBytes()), version, position));
            });
        } catch (UndecodableStateException e) {
            log.debug("Ignoring the snapshot of stream '{}'", Text.quote(stream), e);
            return Optional.empty();
        }
    }

    /** Stores the aggregate unless an erasure or another snapshot has replaced the entry since it was read. */
    boolean store(InternalRawMap topic, String stream, Aggregate<S> aggregate, Version replaced) {
        try {
            byte[] value = Binary.encode(out -> {
                out.writeText(schema);
                out.writeNumber(aggregate.version());
                out.writeVersion(aggregate.position());
                out.writeBytes(topic.format(type).encode(aggregate.state()));
            });
            String key = Keys.snapshot(stream);
            return topic.commit(commit -> commit.expect(key, replaced).put(key, value))
                    .isCommitted();
        } catch (RuntimeException e) {
            LogEvent.SNAPSHOT_FAILED
                    .on(log)
                    .setCause(e)
                    .log("Failed to store the snapshot of stream '{}'", Text.quote(stream));
            return false;
        }
    }
}
