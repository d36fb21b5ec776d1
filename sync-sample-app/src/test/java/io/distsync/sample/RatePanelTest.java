package io.distsync.sample;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.Versioned;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicBoolean;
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
            AtomicBoolean subscribed = new AtomicBoolean();
            try (UpdateRate rate = new UpdateRate(reportingSubscription(state, subscribed))) {
                eventually().untilTrue(subscribed);
                service.send(AppState.class, new AppState(2, ""));
                service.send(AppState.class, new AppState(3, ""));

                eventually().until(() -> rate.counts().stream().reduce(0L, Long::sum) == 2);
            }
        }
    }

    /** {@link UpdateRate} subscribes on another thread, and counts only from then on. */
    @SuppressWarnings("unchecked")
    private static DistributedSync<AppState> reportingSubscription(
            DistributedSync<AppState> state, AtomicBoolean subscribed) {
        Flow.Publisher<Versioned<AppState>> publisher = subscriber -> {
            state.publisher().subscribe(subscriber);
            subscribed.set(true);
        };
        DistributedSync<AppState> reporting = mock(DistributedSync.class, delegatesTo(state));
        doReturn(publisher).when(reporting).publisher();
        return reporting;
    }
}
