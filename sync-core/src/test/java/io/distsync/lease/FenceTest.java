package io.distsync.lease;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** An invalid fence must fail its creator, because it would otherwise fail all appends that share its commit. */
class FenceTest {

    private static final FencingToken TOKEN = new FencingToken(1, 1);

    @Test
    void nameMustFitACheck() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fence.of("", TOKEN))
                .withMessageContaining("1 to 1024 characters, but has 0");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Fence.of("x".repeat(1_025), TOKEN))
                .withMessageContaining("but has 1025");
    }

    @Test
    void tokensMustFitACommit() {
        Map<String, FencingToken> many =
                IntStream.range(0, 17).boxed().collect(Collectors.toMap(String::valueOf, i -> TOKEN));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> new Fence(Map.of()))
                .withMessageContaining("1 to 16 tokens, but has 0");
        assertThatIllegalArgumentException().isThrownBy(() -> new Fence(many)).withMessageContaining("but has 17");
    }
}
