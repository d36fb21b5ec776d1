package io.distsync.backend.redis.internal.script;

import static io.distsync.backend.redis.internal.script.ScriptArguments.ascii;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Payload;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.TopicPart;
import io.distsync.backend.support.KeyEncoding;
import io.distsync.error.RejectedException;
import io.distsync.internal.backend.VersionEncoding;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Encodes a part for {@code load.lua}. Redis does not roll a script back, so this class rejects what would fail there. */
public final class LoadScript {

    private LoadScript() {}

    public static byte[][] arguments(TopicPart part, int maxPayloadBytes) {
        checkSize(part, maxPayloadBytes);
        ScriptArguments.checkEpoch(part.head().epoch());
        List<byte[]> arguments = new ArrayList<>(List.of(
                ascii(part.topic()),
                ascii(part.index()),
                ascii(part.last() ? 1 : 0),
                ascii(ScriptArguments.idle(part.options())),
                VersionEncoding.bytes(part.position()),
                VersionEncoding.bytes(part.head())));
        addList(arguments, log(part).stream());
        addList(
                arguments,
                Stream.concat(
                        part.entries().stream().flatMap(entry -> fields(entry, part.leaseOf(entry))),
                        retention(part.options())));
        addList(arguments, named(part.entries().stream().map(Entry::key)).flatMap(key -> Stream.of(ascii(0), key)));
        addList(
                arguments,
                Stream.concat(
                        part.entries().stream().flatMap(entry -> lease(entry.key(), part.leaseOf(entry))),
                        part.removedKeys().stream().flatMap(key -> lease(key, null))));
        addList(arguments, part.removedKeys().stream().flatMap(key -> Stream.of(field('v', key), field('p', key))));
        addList(arguments, named(part.removedKeys().stream()));
        addList(
                arguments,
                part.fences().entrySet().stream()
                        .flatMap(fence ->
                                Stream.of(field('f', fence.getKey()), VersionEncoding.bytes(fence.getValue()))));
        return arguments.toArray(byte[][]::new);
    }

    private static Stream<byte[]> retention(TopicOptions options) {
        long age = options.retention().ageMillis();
        return Stream.of(ascii("retention"), ascii(ScriptArguments.retained(options) + (age > 0 ? " " + age : "")));
    }

    private static void checkSize(TopicPart part, int maxPayloadBytes) {
        long bytes = Stream.<Payload>concat(
                        part.entries().stream().map(Entry::payload),
                        part.log().stream().map(Change::payload).filter(Objects::nonNull))
                .mapToLong(payload -> payload.bytes().length)
                .sum();
        if (bytes > maxPayloadBytes) {
            throw new IllegalArgumentException("payloads of a part may have at most " + maxPayloadBytes
                    + " bytes, but this one for topic '" + part.topic() + "' has " + bytes);
        }
    }

    private static List<byte[]> log(TopicPart part) {
        List<byte[]> arguments = new ArrayList<>();
        List<Change> commit = new ArrayList<>();
        Version before = part.position();
        for (Change change : part.log()) {
            checkOrder(part.topic(), before, commit, change);
            commit.add(part.options().logPayloads() ? change : change.withoutPayload());
            if (change.endsCommit()) {
                arguments.addAll(LogEntries.encode(before, commit));
                before = change.version();
                commit.clear();
            }
        }
        return arguments;
    }

    /** A record stores only the id of its last change, so the changes of a commit must share an epoch and have no gaps. */
    private static void checkOrder(String topic, Version before, List<Change> commit, Change next) {
        Version at = commit.isEmpty() ? before : commit.get(commit.size() - 1).version();
        Version version = next.version();
        boolean follows = version.epoch() == at.epoch()
                ? version.revision() == at.revision() + 1
                : version.epoch() > at.epoch() && commit.isEmpty();
        if (!follows || next.previousLink() != at.link() || next.index() != commit.size()) {
            throw new RejectedException(
                    "change " + version + " in a part for topic '" + topic + "' does not follow " + at);
        }
    }

    private static Stream<byte[]> lease(String key, LeaseRule.@Nullable Set lease) {
        return Stream.of(
                KeyEncoding.encode(key),
                ascii(lease == null ? 0 : lease.ttlMillis()),
                ascii(lease != null && lease.isFixed() ? 1 : 0));
    }

    private static Stream<byte[]> fields(Entry entry, LeaseRule.@Nullable Set lease) {
        String version = new String(VersionEncoding.bytes(entry.version()), US_ASCII);
        return Stream.of(
                field('v', entry.key()),
                KeyEncoding.encode(lease == null ? version : version + " " + lease.ttlMillis() + " " + lease.id()),
                field('p', entry.key()),
                entry.payload().bytes());
    }

    private static byte[] field(char kind, String name) {
        return KeyEncoding.encode(kind + name);
    }

    /** Returns the keys that belong in the name index. */
    private static Stream<byte[]> named(Stream<String> keys) {
        return keys.filter(key -> !key.isEmpty()).map(KeyEncoding::encode);
    }

    private static void addList(List<byte[]> arguments, Stream<byte[]> elements) {
        List<byte[]> list = elements.toList();
        MessagePack.Writer packed = new MessagePack.Writer().array(list.size());
        list.forEach(packed::add);
        arguments.add(packed.toBytes());
    }
}
