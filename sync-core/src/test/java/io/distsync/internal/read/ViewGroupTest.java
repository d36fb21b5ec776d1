package io.distsync.internal.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.internal.service.RecipeMap;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ViewGroupTest {

    private static final int VIEWS = 1_000;

    @Test
    void viewsThatCatchUpOneByOneExamineEachWaitOnlyAFewTimes() {
        try (SyncService service = SyncService.local()) {
            ViewGroup group = new ViewGroup(
                    "map",
                    RecipeMap.of(service.map(Topic.of("map", String.class))).context());
            AtomicInteger examined = new AtomicInteger();
            List<CompletableFuture<Boolean>> waits = new ArrayList<>();
            group.addLagging(VIEWS);

            for (int i = 0; i < VIEWS; i++) {
                ViewGroup.Member view = new IdleView();
                waits.add(group.when(() -> examined.incrementAndGet() > 0 && group.lagging() == 0, view));
                group.addLagging(-1);
                group.publish(view);
            }

            assertThat(waits).allMatch(CompletableFuture::isDone);
            assertThat(examined).hasValueLessThanOrEqualTo(3 * VIEWS);
        }
    }

    private static final class IdleView implements ViewGroup.Member {

        @Override
        public void show(@Nullable AtomicBoolean isOn) {}

        @Override
        public void announce() {}
    }
}
