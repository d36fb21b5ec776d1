package io.distsync.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConfigChangeTest {

    private static final ConfigPolicy DEFAULTS = new ConfigPolicy() {};
    private static final Map<String, String> STORED = Map.of("hosts[0]", "a", "hosts[1]", "b", "hosts.retries", "3");

    private final ConfigChange change = ConfigChange.of("default", 1);

    @Test
    void importedListReplacesTheList() {
        change.setAll(Map.of("hosts[0]", "c"));

        assertThat(apply(STORED, DEFAULTS)).isEqualTo(Map.of("hosts[0]", "c", "hosts.retries", "3"));
    }

    @Test
    void elementLeavesTheOtherElements() {
        change.set("hosts[0]", "c");

        assertThat(apply(STORED, DEFAULTS)).containsAllEntriesOf(Map.of("hosts[0]", "c", "hosts[1]", "b"));
    }

    @Test
    void listIsRemovedByItsName() {
        change.remove("hosts");

        assertThat(apply(STORED, DEFAULTS)).containsOnlyKeys("hosts.retries");
    }

    @Test
    void numbersWithGapsAreNotAList() {
        change.setAll(Map.of("messages[0]", "ok"));

        assertThat(apply(Map.of("messages[404]", "missing"), DEFAULTS)).hasSize(2);
    }

    @Test
    void policyThatOnlyDefinesIdentityReplacesOtherSpellings() {
        ConfigPolicy ignoresCase = new ConfigPolicy() {
            @Override
            public Object identity(String key) {
                return key.toLowerCase(Locale.ROOT);
            }
        };
        change.set("HOSTS.retries", "4").set("HOSTS[1]", "c");

        assertThat(apply(STORED, ignoresCase).keySet()).isEqualTo(Set.of("hosts[0]", "HOSTS[1]", "HOSTS.retries"));
    }

    @Test
    void numberOfRemovedKeysIsLimited() {
        IntStream.range(0, ConfigLimits.MAX_KEYS).forEach(i -> change.remove("key" + i));

        assertThatIllegalArgumentException()
                .isThrownBy(() -> change.remove("other"))
                .withMessageContaining("at most 10000");
    }

    private Map<String, String> apply(Map<String, String> stored, ConfigPolicy policy) {
        change.check(policy);
        ConfigDocument base = new ConfigDocument("default", 1, stored, "", "", Instant.EPOCH);
        return change.applyTo(base, policy, Instant.EPOCH).values();
    }
}
