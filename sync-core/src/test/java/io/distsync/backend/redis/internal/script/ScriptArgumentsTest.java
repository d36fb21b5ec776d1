package io.distsync.backend.redis.internal.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.RequestId;
import io.distsync.backend.Selection;
import io.distsync.backend.Selection.Order;
import io.distsync.backend.Selection.Range;
import io.distsync.backend.TopicOptions;
import io.distsync.backend.support.KeyEncoding;
import io.distsync.internal.backend.VersionEncoding;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that script arguments encode every request without loss. */
class ScriptArgumentsTest {

    private static final int DIGEST = 2;
    private static final int HEADERS = 9;

    @Test
    void commitsCanBeReadBack() {
        RandomTrials.run(1_000, random -> {
            List<Check> checks = random.list(0, 5, () -> check(random));
            List<Mutation> mutations = random.list(0, 5, () -> mutation(random));
            Selection selection = selection(random);
            Commit commit = commit(checks, mutations, selection, headers(random));

            List<byte[]> arguments = Arrays.asList(ScriptArguments.commit(commit, 0));

            assertThat(arguments.get(HEADERS))
                    .isEqualTo(commit.headers().isEmpty() ? new byte[0] : HeaderEncoding.bytes(commit.headers()));
            Reader reader = new Reader(arguments, HEADERS + 1);
            int checked = reader.number();
            assertThat(checked).isEqualTo(checks.size());
            for (Check check : checks) {
                assertThat(reader.check()).isEqualTo(check);
            }
            int mutated = reader.number();
            assertThat(mutated).isEqualTo(mutations.size());
            for (Mutation mutation : mutations) {
                assertThat(reader.mutation()).isEqualTo(described(mutation));
            }
            List<String> read = texts(ScriptArguments.read("t", selection, 0, 0));
            List<String> rest = new ArrayList<>(read.subList(1, read.size() - 1));
            rest.add(rest.size() - 1, ""); // the parts
            assertThat(reader.rest()).isEqualTo(rest);
        });
    }

    @Test
    void digestsAreEqualExactlyForEqualMutations() {
        RandomTrials.run(1_000, random -> {
            List<Mutation> some = random.list(0, 3, () -> mutation(random));
            List<Mutation> others = random.oneOf(() -> some, () -> random.list(0, 3, () -> mutation(random)));
            byte[] one = ScriptArguments.commit(commit(List.of(), some, Selection.none(), Map.of()), 0)[DIGEST];
            byte[] other = ScriptArguments.commit(commit(List.of(), others, Selection.none(), Map.of()), 0)[DIGEST];

            boolean alike = some.stream()
                    .map(ScriptArgumentsTest::described)
                    .toList()
                    .equals(others.stream().map(ScriptArgumentsTest::described).toList());
            assertThat(Arrays.equals(one, other)).isEqualTo(alike);
        });
    }

    /** Redis compares bytes and has no prefix query. */
    @Test
    void boundsOfARangeEncloseExactlyTheSelectedKeys() {
        RandomTrials.run(5_000, random -> {
            Range range = range(random);
            String key = keyNear(random, range.prefix());
            boolean selected = key.startsWith(range.prefix())
                    && (range.after() == null
                            || (isDescending(range)
                                    ? key.compareTo(range.after()) < 0
                                    : key.compareTo(range.after()) > 0));
            byte[][] read = ScriptArguments.read("t", range, 0, 0);
            byte[][] page = ScriptArguments.page("t", range, 0);

            if (key.isEmpty()) {
                assertThat(text(read[6])).isEqualTo(selected ? "1" : "0");
            } else {
                byte[] bytes = KeyEncoding.encode(key);
                assertThat(isAbove(read[2], bytes) && isBelow(read[3], bytes)).isEqualTo(selected);
                assertThat(isAbove(page[isDescending(range) ? 4 : 3], bytes)
                                && isBelow(page[isDescending(range) ? 3 : 4], bytes))
                        .isEqualTo(selected);
            }
        });
    }

    private static boolean isDescending(Range range) {
        return range.order() == Order.DESCENDING;
    }

    private static boolean isAbove(byte[] end, byte[] key) {
        return switch (end[0]) {
            case '-' -> true;
            case '[' -> Arrays.compareUnsigned(key, rest(end)) >= 0;
            case '(' -> Arrays.compareUnsigned(key, rest(end)) > 0;
            default -> throw new AssertionError("invalid lower bound: " + text(end));
        };
    }

    private static boolean isBelow(byte[] end, byte[] key) {
        return switch (end[0]) {
            case '+' -> true;
            case '(' -> Arrays.compareUnsigned(key, rest(end)) < 0;
            default -> throw new AssertionError("invalid upper bound: " + text(end));
        };
    }

    private static byte[] rest(byte[] end) {
        return Arrays.copyOfRange(end, 1, end.length);
    }

    // --- random requests --------------------------------------------------------------------------------------------

    /** Returns a key from a small alphabet, so that prefixes often match. The alphabet covers each encoded length. */
    private static String key(RandomValues random) {
        return random.text(0, 4, "ab/\0\n\u007f\u0080\u07ff\u0800\ud800\uffff");
    }

    /** Returns a key that starts with the prefix in half of all cases. */
    private static String keyNear(RandomValues random, String prefix) {
        return random.of("", prefix) + key(random);
    }

    private static Range range(RandomValues random) {
        String prefix = key(random);
        String after = random.orNull(() -> keyNear(random, prefix));
        return new Range(prefix, after, random.between(1, 1_000), random.of(Order.class));
    }

    private static Selection selection(RandomValues random) {
        return random.oneOf(() -> range(random), () -> Selection.keys(random.list(0, 4, () -> key(random))));
    }

    private static Map<String, String> headers(RandomValues random) {
        return random.map(4, () -> random.of("a", "b=", "c&,", "d é"), () -> random.of("", "1", "=&,%", "é"));
    }

    private static Check check(RandomValues random) {
        return random.oneOf(
                () -> Check.versionIs(key(random), version(random)),
                () -> Check.exists(key(random)),
                () -> Check.fence(key(random), version(random)));
    }

    private static Version version(RandomValues random) {
        return new Version(random.between(1, Long.MAX_VALUE), random.between(1, Long.MAX_VALUE), random.anyLong());
    }

    private static Mutation mutation(RandomValues random) {
        return random.oneOf(
                () -> Mutation.put(key(random), payload(random), leaseRule(random)),
                () -> Mutation.putSequential(key(random), payload(random), leaseRule(random)),
                () -> Mutation.delete(key(random)),
                () -> Mutation.add(key(random), random.anyLong(), leaseRule(random)));
    }

    private static Payload payload(RandomValues random) {
        return Payload.ofBytes(random.bytes(5));
    }

    private static LeaseRule leaseRule(RandomValues random) {
        return random.oneOf(
                () -> random.of(LeaseRule.none(), LeaseRule.keep()),
                () -> LeaseRule.set(key(random) + "!", Duration.ofMillis(random.between(1, 1_000_000))));
    }

    private static Commit commit(
            List<Check> checks, List<Mutation> mutations, Selection selection, Map<String, String> headers) {
        return new Commit(
                "t",
                new RequestId(1, 2),
                Version.ABSENT,
                checks,
                mutations,
                selection,
                TopicOptions.defaults(),
                headers.isEmpty()
                        ? List.of()
                        : mutations.stream().map(any -> headers).toList());
    }

    // --- decoding ---------------------------------------------------------------------------------------------------

    private static List<String> texts(byte[][] arguments) {
        return Arrays.stream(arguments).map(ScriptArgumentsTest::text).toList();
    }

    private static String text(byte[] argument) {
        return new String(argument, StandardCharsets.ISO_8859_1);
    }

    private static List<String> described(Mutation mutation) {
        if (mutation instanceof Mutation.Put put) {
            return described("p", put.key(), text(put.payload().bytes()), put.lease());
        } else if (mutation instanceof Mutation.PutSequential put) {
            return described("s", put.prefix(), text(put.payload().bytes()), put.lease());
        } else if (mutation instanceof Mutation.Add add) {
            return described("a", add.key(), String.valueOf(add.delta()), add.lease());
        }
        return List.of("d", ((Mutation.Delete) mutation).key());
    }

    private static List<String> described(String kind, String key, String value, LeaseRule rule) {
        if (rule instanceof LeaseRule.Set set) {
            return List.of(kind + "s", key, value, String.valueOf(set.ttlMillis()), set.id());
        }
        return List.of(kind + (rule instanceof LeaseRule.Keep ? "k" : "n"), key, value);
    }

    private static final class Reader {

        private final List<byte[]> arguments;
        private int next;

        Reader(List<byte[]> arguments, int next) {
            this.arguments = arguments;
            this.next = next;
        }

        int number() {
            return Integer.parseInt(text(arguments.get(next++)));
        }

        private String key() {
            return KeyEncoding.decode(arguments.get(next++));
        }

        Check check() {
            String kind = key();
            String name = key();
            byte[] version = arguments.get(next++);
            return switch (kind) {
                case "v" -> Check.versionIs(name, VersionEncoding.parse(version));
                case "f" -> Check.fence(name, VersionEncoding.parse(version));
                default -> Check.exists(name);
            };
        }

        List<String> mutation() {
            List<String> read = new ArrayList<>(List.of(key(), key()));
            if (!read.get(0).equals("d")) {
                read.add(text(arguments.get(next++)));
            }
            if (read.get(0).endsWith("s")) {
                read.add(key());
                read.add(key());
            }
            return read;
        }

        List<String> rest() {
            return arguments.subList(next, arguments.size()).stream()
                    .map(ScriptArgumentsTest::text)
                    .toList();
        }
    }
}
