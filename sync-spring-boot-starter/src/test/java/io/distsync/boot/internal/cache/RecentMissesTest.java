package io.distsync.boot.internal.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.distsync.cache.CacheLookup;
import io.distsync.time.TimeSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecentMissesTest {

    private final TimeSource time = mock();
    private final RecentMisses misses = new RecentMisses(time);
    private final CacheLookup.Miss<Object> first = mock();
    private final CacheLookup.Miss<Object> second = mock();

    @Test
    void ownMissIsHiddenFromOtherThreadsAndTakenOnce() {
        misses.addOwn("tea", first);

        assertThat(Prices.start(() -> misses.take("tea") == null).join()).isTrue();
        assertThat(misses.take("tea")).isSameAs(first);
        assertThat(misses.take("tea")).isNull();
    }

    @Test
    void earliestAnonymousMissStaysUntilItExpires() {
        misses.addAnonymous("tea", first);
        misses.addAnonymous("tea", second);
        misses.addAnonymous("coffee", first);
        assertThat(misses.take("tea")).isSameAs(first);

        when(time.nanos()).thenReturn(RecentMisses.LIFETIME.toNanos());

        assertThat(misses.take("coffee")).isNull();
    }

    @Test
    void oldestMissesGiveWayEvenIfTheirKeyHasChanged() {
        List<String> changing = new ArrayList<>();
        misses.addOwn(changing, first);
        changing.add("tea");
        for (int key = 0; key <= RecentMisses.MAX_SIZE; key++) {
            misses.addOwn(key, second);
        }

        assertThat(misses.take(0)).isNull();
        assertThat(misses.take(1)).isSameAs(second);
    }
}
