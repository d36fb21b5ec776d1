package io.distsync.backend.redis.internal.script;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.backend.Change;
import io.distsync.backend.Change.Cause;
import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.History;
import io.distsync.backend.Lease;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.support.KeyEncoding;
import io.distsync.backend.support.MalformedDataException;
import io.distsync.error.RejectedException;
import io.distsync.internal.backend.VersionEncoding;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.version.Version;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Tests that the parsers either accept their input or reject it as malformed, and never fail in another way. */
class MalformedRepliesTest {

    private static final byte[] LINE_FEED = {'\n'};
    private static final Version BEFORE = new Version(1_700_000_000_000L, 11, 0xAB00L);

    private static final Commit PUT = Commit.of(
            "t",
            new RequestId(1, 2),
            Version.ABSENT,
            List.of(Check.absent("a")),
            List.of(Mutation.put("a", Payload.ofInteger(1))));
    private static final Commit COMMIT = new Commit(
            "t",
            new RequestId(1, 2),
            Version.ABSENT,
            List.of(Check.versionIs("a", Version.ABSENT), Check.exists("b"), Check.fence("f", Version.ABSENT)),
            List.of(
                    Mutation.put("a", text("1")),
                    Mutation.add("n", 1),
                    Mutation.delete("b"),
                    Mutation.putSequential("s/", text("2"), LeaseRule.none())),
            Selection.keys("a"),
            TopicOptions.defaults());

    private static final List<Lease> LEASES = List.of(new Lease("t", "a", "1"), new Lease("t", "b", "2"));

    // --- records ----------------------------------------------------------------------------------------------------

    @Test
    void parsedRecordHasTheChangesOfTheCommit() {
        RandomTrials.run(1_000, random -> {
            List<String> texts = random.list(1, 40, () -> random.text(300));
            byte[] record = record(texts);
            Message message = Message.parse(record);

            List<Change> changes = message.changes();
            assertThat(changes)
                    .as("the id is derived from the previous head")
                    .isEqualTo(Message.parse(joined(id(texts.size()), record)).changes());
            assertThat(changes).hasSize(texts.size());
            assertThat(message.head()).isEqualTo(changes.get(changes.size() - 1).version());
            for (int i = 0; i < changes.size(); i++) {
                Change change = changes.get(i);
                assertThat(change.key()).isEqualTo(texts.get(i));
                assertThat(Objects.requireNonNull(change.payload()).bytes())
                        .isEqualTo(KeyEncoding.encode(texts.get(i)));
                assertThat(change.cause()).isEqualTo(Cause.WRITE);
                assertThat(change.version().revision()).isEqualTo(12 + i);
                assertThat(change.index()).isEqualTo(i);
            }
        });
    }

    @Test
    void damagedRecordsAreParsedOrMalformed() {
        RandomTrials.run(1_000, random -> {
            List<String> texts = random.list(1, 5, () -> random.text(20));
            byte[] record = record(texts);
            byte[] whole = random.of(record, joined(id(texts.size()), record));
            byte[] changed = whole.clone();
            changed[random.between(0, changed.length - 1)] = random.anyByte();
            byte[] cut = Arrays.copyOf(whole, random.between(0, whole.length - 1));

            assertParsedOrMalformed(() -> Message.parse(changed));
            assertParsedOrMalformed(() -> Message.parse(cut));
        });
    }

    @Test
    void randomBytesAreParsedOrMalformed() {
        RandomTrials.run(1_000, random -> {
            byte[] bytes = random.bytes(80);
            String id = random.text(30);

            assertParsedOrMalformed(() -> Message.parse(bytes));
            assertParsedOrMalformed(() -> LogEntries.commit(id, bytes));
            assertParsedOrMalformed(() -> LogEntries.commit("1-5", joined(header(1), bytes)));
            assertParsedOrMalformed(() -> new MessagePack.Reader(ByteBuffer.wrap(bytes)).array());
            assertParsedOrMalformed(() -> new MessagePack.Reader(ByteBuffer.wrap(bytes)).bytes());
            assertParsedOrMalformed(() -> VersionEncoding.parse(bytes));
            assertParsedOrMalformed(() -> VersionEncoding.request(new String(bytes, StandardCharsets.ISO_8859_1)));
            assertParsedOrMalformed(() -> KeyEncoding.decode(bytes));
        });
    }

    /** The parser must not allocate memory for a length that exceeds its input. */
    @Test
    void lengthsBeyondTheInputAreMalformed() {
        for (byte[] length : List.of(
                new byte[] {(byte) 0xDB, 0x7F, (byte) 0xFF, (byte) 0xFF, (byte) 0xFF},
                new byte[] {(byte) 0xDB, (byte) 0xFF, (byte) 0xFF, (byte) 0xFF, (byte) 0xFF},
                new byte[] {(byte) 0xDA, (byte) 0xFF, (byte) 0xFF},
                new byte[] {(byte) 0xD9, (byte) 0xFF})) {
            assertThat(catchThrowable(() -> new MessagePack.Reader(ByteBuffer.wrap(length)).bytes()))
                    .isInstanceOf(MalformedDataException.class);
        }
    }

    @Test
    void encodedKeysCanBeDecoded() {
        RandomTrials.run(1_000, random -> {
            String text = random.text(255);
            assertThat(KeyEncoding.decode(KeyEncoding.encode(text))).isEqualTo(text);
        });
    }

    // --- logs -------------------------------------------------------------------------------------------------------

    @Test
    void malformedLogEntriesAreSkipped() {
        byte[] record = record(List.of("a"));

        History history = history(List.of(entry("1-5", new byte[] {'x'}), entry(id(1), record), List.of()));

        assertThat(((History.Changes) history).changes())
                .singleElement()
                .satisfies(change -> assertThat(change.key()).isEqualTo("a"));
    }

    @Test
    void changesAfterAGapAreNotReturned() {
        History history = Replies.history(
                "t",
                new Version(1_700_000_000_000L, 10, 0xCC00L),
                List.of(bytes("H"), bytes("9-9-00000000000000aa"), List.of(entry(id(1), record(List.of("a"))))));

        assertThat(history).isInstanceOf(History.Gone.class);
    }

    private static History history(List<?> entries) {
        return Replies.history("t", BEFORE, List.of(bytes("H"), bytes("9-9-00000000000000aa"), entries));
    }

    private static List<?> entry(String id, byte[] record) {
        return List.of(bytes(id), List.of(bytes("c"), record));
    }

    // --- replies ----------------------------------------------------------------------------------------------------

    @Test
    void randomRepliesAreParsedOrMalformed() {
        RandomTrials.run(3_000, random -> {
            String kind = random.of("C", "X", "O", "R", "P", "H", "G", "K", "S", "T", "L", "", "?");
            List<Object> rest = random.list(0, 8, () -> element(random, 2));
            List<Object> reply = new ArrayList<>();
            reply.add(bytes(kind));
            reply.addAll(rest);

            assertParsedOrMalformed(() -> Replies.commit(COMMIT, reply));
            assertParsedOrMalformed(() -> new PutScript(PUT).result(reply));
            assertParsedOrMalformed(() -> QueueScript.result(COMMIT, reply));
            assertParsedOrMalformed(() -> Replies.read("t", reply));
            assertParsedOrMalformed(() -> Replies.history("t", BEFORE, reply));
            assertParsedOrMalformed(() -> Replies.notRenewed("t", LEASES, reply));
            assertParsedOrMalformed(() -> Replies.sweep("t", reply));
            assertParsedOrMalformed(() -> Replies.commit(COMMIT, rest));
        });
    }

    /** Returns a reply element: bytes, a number, or a list of elements. */
    private static Object element(RandomValues random, int maxDepth) {
        if (random.below(maxDepth + 1) > 0) {
            return random.list(0, 6, () -> element(random, maxDepth - 1));
        }
        return random.oneOf(
                () -> bytes(
                        random.of("", "1", "0101", "-1", "1-1-0", "1-2-00000000000000aa", "x", "99999999999999999999")),
                () -> random.bytes(6),
                random::anyLong,
                () -> random.of(0L, 1L, 2L, 3L, -1L));
    }

    // ----------------------------------------------------------------------------------------------------------------

    private static void assertParsedOrMalformed(ThrowingCallable reading) {
        Throwable thrown = catchThrowable(reading);
        if (thrown != null && !(thrown instanceof RejectedException)) {
            assertThat(thrown).isInstanceOf(MalformedDataException.class);
        }
    }

    private static String id(int count) {
        return "1700000000000-" + (11 + count);
    }

    private static byte[] header(int count) {
        return bytes("W".repeat(count) + " 0123456789abcd 1-2 1700000000001 " + VersionEncoding.text(BEFORE)
                + " 0-0-0000000000000000".repeat(count) + "\n");
    }

    /** Returns a log record in the format of the scripts. Each text is the key and the payload of one write. */
    private static byte[] record(List<String> texts) {
        MessagePack.Writer contents =
                new MessagePack.Writer().raw(header(texts.size())).array(2 * texts.size());
        for (String text : texts) {
            contents.add(KeyEncoding.encode(text));
            contents.add(KeyEncoding.encode(text));
        }
        return contents.toBytes();
    }

    private static byte[] joined(String id, byte[] record) {
        return joined(joined(bytes(id), LINE_FEED), record);
    }

    private static byte[] joined(byte[] one, byte[] other) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(one);
        out.writeBytes(other);
        return out.toByteArray();
    }

    private static Payload text(String text) {
        return Payload.ofBytes(bytes(text));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
