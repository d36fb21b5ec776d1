package io.distsync.backend.redis.internal.script;

import static io.distsync.backend.redis.internal.script.ScriptArguments.ascii;

import io.distsync.backend.Entry;
import io.distsync.backend.Page;
import io.distsync.backend.RequestId;
import io.distsync.backend.Turns.Place;
import io.distsync.backend.support.KeyEncoding;
import io.distsync.backend.support.MalformedDataException;
import io.distsync.internal.backend.VersionEncoding;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The arguments, replies and messages of {@code turn.lua} and {@code handover.lua}. */
public final class TurnScript {

    /**
     * The message that gives a place the turn.
     *
     * @param entries {@code null} if the node must repeat its request
     */
    public record Handover(RequestId place, @Nullable Page entries) {

        /** Parses a message. Invalid input causes a {@link MalformedDataException}. */
        public static Handover parse(byte[] message) {
            MessagePack.Reader reader = new MessagePack.Reader(ByteBuffer.wrap(message));
            List<byte[]> parts = new ArrayList<>();
            for (int left = reader.array(); left > 0; left--) {
                parts.add(reader.bytes());
            }
            return new Handover(VersionEncoding.request(Replies.text(parts, 0)), page(parts));
        }
    }

    /**
     * The reply to a commit.
     *
     * @param contendedKeys the keys of the commit that have a place
     * @param outcome the reply of the commit script itself
     */
    public record CommitReply(Set<String> contendedKeys, List<?> outcome) {

        public static CommitReply parse(List<?> reply) {
            if (reply.size() < 3 || !Replies.text(reply, 0).endsWith("Q")) {
                return new CommitReply(Set.of(), reply);
            }
            List<?> encoded = Replies.list(reply, 1);
            Set<String> keys = new HashSet<>();
            for (int i = 0; i < encoded.size(); i++) {
                keys.add(KeyEncoding.decode(Replies.bytes(encoded, i)));
            }
            return new CommitReply(keys, reply.subList(2, reply.size()));
        }
    }

    private TurnScript() {}

    /** Returns the arguments that append or renew a place. The channel receives its {@link Handover}. */
    public static byte[][] request(Place place, String channel) {
        return Stream.concat(Stream.of(place.topic(), place.id().toString(), channel), place.keys().stream())
                .map(KeyEncoding::encode)
                .toArray(byte[][]::new);
    }

    public static byte[][] leave(Place place) {
        return new byte[][] {ascii(place.topic()), ascii(place.id().toString())};
    }

    public static boolean hasTurn(List<?> reply) {
        return !Replies.text(reply, 0).equals("W");
    }

    /** Returns the entries of a reply or a message, if it has them. */
    public static @Nullable Page page(List<?> parts) {
        if (parts.size() == 1) {
            return null;
        }
        List<Entry> entries = new ArrayList<>();
        for (int i = 2; i < parts.size(); i += 4) {
            entries.add(Replies.entry(KeyEncoding.decode(Replies.bytes(parts, i)), parts, i + 1));
        }
        return new Page(Replies.version(parts, 1), entries, false);
    }
}
