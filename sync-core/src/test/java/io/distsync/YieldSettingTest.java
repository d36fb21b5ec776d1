package io.distsync;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.internal.concurrent.AdaptiveYield;
import io.distsync.internal.service.RecipeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class YieldSettingTest {

    @AutoClose
    private final LocalSyncBackend store = LocalSyncBackend.create();

    @Test
    void callersOfARemoteStoreMayYieldUnlessThereIsOneProcessor() {
        assertThat(mayYield(new ScriptedBackend(store, 1_024), true))
                .isEqualTo(Runtime.getRuntime().availableProcessors() > 1);
    }

    @Test
    void settingDisablesTheYielding() {
        assertThat(mayYield(new ScriptedBackend(store, 1_024), false)).isFalse();
    }

    @Test
    void localModeHasNoRepliesToYieldFor() {
        assertThat(mayYield(store, true)).isFalse();
    }

    private static boolean mayYield(SyncBackend backend, boolean setting) {
        try (SyncService service =
                SyncService.builder(backend).yieldBeforeParking(setting).build()) {
            return !RecipeMap.of(service.map(Topic.of("names", String.class)))
                    .yielding()
                    .equals(AdaptiveYield.NEVER);
        }
    }
}
