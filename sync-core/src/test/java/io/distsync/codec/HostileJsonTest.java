package io.distsync.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distsync.backend.PayloadFormat;
import io.distsync.error.UndecodableStateException;
import io.distsync.testsupport.random.RandomTrials;
import io.distsync.testsupport.tier.SlowTest;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that any stored bytes either decode to a value of the type or cause the documented exception, never another
 * throwable.
 */
@SlowTest
class HostileJsonTest {

    record Tree(String name, long size, List<Tree> children, Object anything) {}

    record Numbers(int i, long l, double d, BigInteger big, BigDecimal decimal) {}

    private static final Map<Type, PayloadFormat<Object>> FORMATS = Stream.<Type>of(
                    Tree.class, Numbers.class, String.class, Long.class, Object.class, Map.class, List.class)
            .collect(Collectors.toMap(type -> type, Codec.json()::format));

    private static final Tree TREE = new Tree("root", 7, List.of(new Tree("leaf", 1, List.of(), "x")), Map.of("k", 1));

    @Test
    void randomBytesAreDecodedOrUndecodable() {
        RandomTrials.run(1_000, random -> decodesOrIsUndecodable(random.bytes(60)));
    }

    @Test
    void jsonWithAChangedByteIsDecodedOrUndecodable() {
        RandomTrials.run(1_000, random -> {
            byte[] json = Objects.requireNonNull(FORMATS.get(Tree.class)).encode(TREE);
            json[random.between(0, json.length - 1)] = random.anyByte();

            decodesOrIsUndecodable(json);
        });
    }

    static List<String> hostile() {
        return List.of(
                "[".repeat(200_000),
                "[".repeat(200_000) + "]".repeat(200_000),
                "{\"children\":[".repeat(50_000),
                "{\"anything\":".repeat(50_000) + "1" + "}".repeat(50_000),
                "9".repeat(200_000),
                "{\"big\":" + "9".repeat(200_000) + "}",
                "{\"big\":1e1000000000}",
                "{\"decimal\":1e2147483647,\"l\":1e400,\"d\":1e400,\"i\":99999999999}",
                "{\"i\":1e999999999}",
                "1e999999999",
                "-",
                "1.".repeat(1_000),
                "\"" + "\\u0000".repeat(100_000) + "\"",
                "\"" + "a".repeat(3_000_000) + "\"",
                "{\"" + "k".repeat(100_000) + "\":1}",
                "{\"name\":\"a\",\"name\":\"b\",\"name\":[1]}",
                "{\"@class\":\"java.net.URL\",\"val\":\"http://127.0.0.1\"}",
                "[\"javax.naming.InitialContext\",{}]",
                "{\"anything\":[\"java.lang.ProcessBuilder\",[[\"true\"]]]}",
                "null",
                "{\"children\":[null]}",
                "{} {}",
                "\uFEFF{}",
                "\"\\ud800\"",
                "{\"i\":null,\"l\":\"x\"}");
    }

    @ParameterizedTest
    @MethodSource("hostile")
    @Timeout(30)
    void hostileJsonIsDecodedOrUndecodable(String json) {
        decodesOrIsUndecodable(json.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void nestingBeyondTheStackIsUndecodable() throws Exception {
        byte[] json = "{\"children\":[".repeat(50_000).getBytes(StandardCharsets.UTF_8);
        PayloadFormat<Object> format = Objects.requireNonNull(FORMATS.get(Tree.class));
        assertThat(catchThrowable(() -> format.decode(Arrays.copyOf(json, 40)))) // loads the classes on a large stack
                .isExactlyInstanceOf(UndecodableStateException.class);
        FutureTask<Throwable> decoding = new FutureTask<>(() -> catchThrowable(() -> format.decode(json)));

        new Thread(null, decoding, "small-stack", 160 * 1024).start();

        assertThat(decoding.get()).isExactlyInstanceOf(UndecodableStateException.class);
    }

    @Test
    void invalidUtf8InAStringIsDecodedOrUndecodable() {
        RandomTrials.run(200, random -> {
            byte[] text = random.bytes(20);
            byte[] json = new byte[text.length + 2];
            json[0] = '"';
            System.arraycopy(text, 0, json, 1, text.length);
            json[json.length - 1] = '"';

            decodesOrIsUndecodable(json);
        });
    }

    private static void decodesOrIsUndecodable(byte[] bytes) {
        FORMATS.forEach((type, format) -> {
            Throwable thrown = catchThrowable(() -> {
                Object value = format.decode(bytes);
                assertThat(format.accepts(value)).isTrue();
            });
            if (thrown != null) {
                assertThat(thrown).as("as %s", type).isExactlyInstanceOf(UndecodableStateException.class);
            }
        });
    }
}
