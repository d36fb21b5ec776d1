package io.distsync.codec;

import static io.distsync.codec.Formats.bytes;
import static io.distsync.codec.Formats.format;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.distsync.internal.codec.ExactFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ExactFormatTest {

    @Test
    void conversionsAreRefused() {
        assertThatThrownBy(() -> exact(Untyped.class).encode(new Untyped(Map.of("a", 5L))))
                .hasMessageContaining("property 'values[]' (java.lang.Long) is read back as java.lang.Integer");
        Map<String, Object> ignoringCase = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        assertThatThrownBy(() -> exact(Untyped.class).encode(new Untyped(ignoringCase)))
                .hasMessageContaining("property 'values'");
        Counter counter = new Counter();
        counter.pending = 1;
        assertThatThrownBy(() -> exact(Counter.class).encode(counter)).hasMessageContaining("property 'pending'");
        assertThat(exact(Untyped.class).encode(new Untyped(Map.of("a", 5)))).isEqualTo(bytes("{'values':{'a':5}}"));
    }

    @Test
    void inspectionListsUnknownAndMissingProperties() {
        var changed = exact(Ledger.class).inspect(bytes("{'counters':[{'sum':1}],'by':'a','old':1}"));
        assertThat(changed.unknown()).containsExactly("counters[0].sum");
        assertThat(changed.missing()).containsExactly("counters[0].count");
        var same = exact(Ledger.class).inspect(bytes("{'counters':[],'owner':null}"));
        assertThat(same.unknown()).isEmpty();
        assertThat(same.missing()).isEmpty();
    }

    @Test
    void shapeDependsOnPropertiesAndNotOnClassNames() {
        String shape = exact(Tree.class).shape();
        assertThat(exact(Copy.class).shape()).isEqualTo(shape);
        assertThat(List.of(exact(Retyped.class).shape(), exact(Ledger.class).shape()))
                .doesNotContain(shape);
        assertThat(exact(Tree.class).isSuspect()).isFalse();
        assertThat(exact(Untyped.class).isSuspect()).isTrue();
    }

    private static <T> ExactFormat<T> exact(Class<T> type) {
        return ExactFormat.of(format(type));
    }

    record Untyped(Map<String, Object> values) {}

    static final class Counter {
        public int count;
        transient int pending;

        @Override
        public boolean equals(Object other) {
            return other instanceof Counter counter && count == counter.count;
        }

        @Override
        public int hashCode() {
            return count;
        }
    }

    @JsonIgnoreProperties("old")
    record Ledger(
            Set<Counter> counters,
            @JsonAlias("by") String owner,

            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable
            String note) {}

    record Tree(int size, List<Tree> children) {}

    record Copy(List<Copy> children, int size) {}

    record Retyped(long size, List<Retyped> children) {}
}
