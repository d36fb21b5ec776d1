package io.distsync.sample;

import static io.distsync.testsupport.wait.Waits.eventually;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import org.junit.jupiter.api.Test;

class RatePanelTest extends AbstractPanelTest {

    @Test
    void panelShowsABurst() {
        api.post("/api/state/burst?n=100");

        browser.await(driver -> browser.text("rate-total").matches("[\\d,]{3,}"));
    }

    @Test
    void windowsCountOnlyLaterUpdates() {
        try (SyncService service = SyncService.local();
                DistributedSync<AppState> state = service.sync(AppState.class)) {
            service.send(AppState.class, new AppState(1, "earlier"));
            try (UpdateRate rate = new UpdateRate(state)) {
                service.send(AppState.class, new AppState(2, ""));
                service.send(AppState.class, new AppState(3, ""));

                eventually().until(() -> rate.counts().stream().reduce(0L, Long::sum) == 2);
            }
        }
    }
}
