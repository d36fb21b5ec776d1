package io.distsync.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonValue;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.StringValue;
import com.sun.management.ThreadMXBean;
import io.distsync.backend.PayloadFormat;
import io.distsync.codec.Codec;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.recipe.cache.CacheFormat;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.random.RandomValues;
import io.distsync.testsupport.tier.SlowTest;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import kotlin.Unit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks the values of caches that use a codec or a format of the application. */
@SlowTest
class CheckedFormatTest {

    record Named(String name) {}

    record Counted(String name, int count) {}

    record Widened(String name, long count) {}

    record Renamed(String name, int stock) {}

    record Measured(String name, double count) {}

    record Rows(List<Named> rows) {}

    record Answer(Unit unit) {}

    record Tree(
            List<Tree> children,
            Map<String, Object> attributes,
            @Nullable Account owner,
            @Nullable Account payer,
            @Nullable Level level) {}

    /** Its equals compares only its id. */
    static final class Account {
        static final Account NOBODY = new Account();

        public int id;
        transient int attempts = 3;

        @JsonIgnore
        @Nullable
        String password;

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Account that && id == that.id;
        }

        @Override
        public int hashCode() {
            return id;
        }
    }

    static final class Level {
        static final Level HIGHEST = new Level();

        public int rank = 9;
    }

    /** Its creator returns the constant. */
    static final class Currency {
        static final Currency EURO = new Currency();

        @JsonValue
        final String code = "EUR";

        @JsonCreator
        static Currency of(String code) {
            return EURO;
        }
    }

    @Test
    void generatedValueIsSharedExactlyIfItsCopyBehavesLikeIt() {
        CacheFormat<Tree> format = checked(Tree.class);
        RandomTrials.run(1_000, random -> {
            List<String> hazards = new ArrayList<>();
            Tree tree = tree(random, 2, hazards);

            if (hazards.isEmpty()) {
                assertThat(format.decode(format.encode(tree)))
                        .usingRecursiveComparison()
                        .isEqualTo(tree);
            } else {
                assertThatIllegalArgumentException().as("%s", hazards).isThrownBy(() -> format.encode(tree));
            }
        });
    }

    private static Tree tree(RandomValues random, int depth, List<String> hazards) {
        Account owner = new Account();
        owner.id = random.between(0, 9);
        Level level = new Level();
        Object attribute = random.text(3);
        int hazard = random.below(20);
        switch (hazard) {
            case 0 -> owner.attempts = random.of(0, 1);
            case 1 -> owner.password = "secret";
            case 2 -> level = Level.HIGHEST;
            case 3 -> attribute = 5L;
            default -> {}
        }
        if (hazard <= 3) {
            hazards.add("hazard " + hazard);
        }
        List<Tree> children = depth == 0 ? List.of() : random.list(0, 2, () -> tree(random, depth - 1, hazards));
        return new Tree(children, Map.of("a", attribute), owner, random.of(owner, Account.NOBODY), level);
    }

    @Test
    void kotlinObjectIsNotShared() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> checked(Answer.class).encode(new Answer(Unit.INSTANCE)));
    }

    @Test
    void constantThatDecodesToItselfIsShared() {
        CacheFormat<Currency> format = checked(Currency.class);

        assertThat(format.decode(format.encode(Currency.EURO))).isSameAs(Currency.EURO);
    }

    @Test
    void anyChangeOfAFieldIsAMiss() {
        List<Object> releases = List.of(
                new Named("a"), new Counted("a", 1), new Widened("a", 1), new Renamed("a", 1), new Measured("a", 1.5));
        for (Object written : releases) {
            byte[] stored = checked(written.getClass()).encode(written);
            for (Object other : releases) {
                CacheFormat<Object> reader = checked(other.getClass());
                if (other.equals(written)) {
                    assertThat(reader.decode(stored)).isEqualTo(written);
                } else {
                    assertThatThrownBy(() -> reader.decode(stored)).isInstanceOf(UndecodableStateException.class);
                }
            }
        }
    }

    @Test
    void valueOfAnEarlierReleaseOpensUnlessItWouldChange() {
        byte[] counted = Codec.json().format(Counted.class).encode(new Counted("a", 1));
        byte[] named = Codec.json().format(Named.class).encode(new Named("a"));
        byte[] constant = Codec.json().format(Level.class).encode(Level.HIGHEST);

        assertThat(checked(Counted.class).decode(counted)).isEqualTo(new Counted("a", 1));
        assertThatThrownBy(() -> checked(Named.class).decode(counted)).hasMessageContaining("count");
        assertThatThrownBy(() -> checked(Counted.class).decode(named)).hasMessageContaining("count");
        assertThatThrownBy(() -> checked(Level.class).decode(constant)).hasMessageContaining("constant");
    }

    @Test
    void mapInAccessOrderIsNotShared() {
        Map<String, Object> recent = new LinkedHashMap<>(4, 0.75f, true);
        recent.put("a", "b");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> checked(Tree.class).encode(new Tree(List.of(), recent, null, null, null)))
                .withMessageContaining("access order");
    }

    @Test
    void encodingStopsAtTheLimit() {
        Rows rows = new Rows(Collections.nCopies(3_000, new Named("x".repeat(50_000))));
        CacheFormat<Rows> format = checked(Rows.class);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        assertThatIllegalArgumentException()
                .isThrownBy(() -> format.encode(rows, 1 << 20))
                .withMessageContaining("the limit is 1048576");
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(16 << 20);
    }

    @Test
    void formatOfTheApplicationSharesMessagesInItsOwnBytes() {
        CacheFormat<StringValue> format = custom(StringValue::toByteArray, bytes -> {
            try {
                return StringValue.parseFrom(bytes);
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
            }
        });

        assertThat(format.encode(StringValue.of("tea")))
                .isEqualTo(StringValue.of("tea").toByteArray());
    }

    @Test
    void errorsOfAFormatKeepAValueInMemoryAndCountAsAMiss() {
        CacheFormat<String> overflowing = custom(text -> new byte[1], bytes -> {
            throw new StackOverflowError();
        });
        ValueEncoding<String> encoding = new ValueEncoding<>("a", overflowing, 100, new CacheCounters());

        assertThat(encoding.encode("tea")).isNull();
        assertThat(encoding.decode(new byte[] {1, 0})).isNull();
    }

    private static <V> CacheFormat<V> checked(Class<?> type) {
        return CheckedFormat.of(Codec.json().<V>format(type));
    }

    private static <V> CacheFormat<V> custom(Function<V, byte[]> encoder, Function<byte[], V> decoder) {
        return CheckedFormat.of(new PayloadFormat<V>() {
            @Override
            public byte[] encode(V value) {
                return encoder.apply(value);
            }

            @Override
            public V decode(byte[] bytes) {
                return decoder.apply(bytes);
            }

            @Override
            public boolean accepts(Object value) {
                return true;
            }
        });
    }
}
