package io.distsync.internal.value;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MutabilityTest {

    record Holder(@Nullable Object part) {}

    record Names(List<String> names) {}

    record Groups(List<List<String>> groups) {}

    static final class Attributes {

        private final Map<String, String> values = new HashMap<>();

        public void setName(String name) {
            values.put("name", name);
        }
    }

    private static void assertAll(boolean expected, Object... values) {
        for (int i = 0; i < values.length; i++) {
            assertThat(Mutability.isImmutable(values[i])).as("value %d", i).isEqualTo(expected);
        }
    }

    @Test
    void finalFieldsOfImmutablePartsAreImmutable() {
        assertAll(
                true,
                "text",
                Instant.EPOCH,
                new Holder(null),
                new Names(Stream.of("a").toList()),
                new Holder(Map.of(Thread.State.NEW, Optional.of(new Holder(1)))));
    }

    @Test
    void modifiableContainerIsFoundAtAnyDepth() {
        assertAll(
                false,
                new Names(new ArrayList<>()),
                new Names(Collections.unmodifiableList(new ArrayList<>())),
                new Groups(List.of(new ArrayList<>())),
                new Holder(Optional.of(new byte[1])));
    }

    @Test
    void settersAndUnreadablePartsAreMutable() {
        AtomicLong captured = new AtomicLong();
        Object capturing = new Object() {
            @Override
            public String toString() {
                return captured.toString();
            }
        };

        assertAll(false, new ArrayList<>(), new Attributes(), capturing, new Holder(new Object[] {new AtomicLong()}));
    }

    @Test
    void searchEndsForCyclesSharedPartsAndDeepChains() {
        List<Object> cycle = new ArrayList<>();
        cycle.add(cycle);
        Object doubled = Stream.<Object>iterate("", part -> List.of(part, part))
                .skip(100)
                .findFirst()
                .orElseThrow();
        Object chain = Stream.<Object>iterate(new AtomicLong(), Holder::new)
                .skip(200_000)
                .findFirst()
                .orElseThrow();

        assertAll(false, new Holder(cycle));
        assertAll(true, doubled);
        assertAll(false, chain);
    }
}
