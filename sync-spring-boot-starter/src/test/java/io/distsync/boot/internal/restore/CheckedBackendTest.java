package io.distsync.boot.internal.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.verifyNoMoreInteractions;

import io.distsync.backend.ChangeListener;
import io.distsync.backend.FeedState;
import io.distsync.backend.Scope;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.DeclaringBackend;
import io.distsync.error.BackendUnavailableException;
import io.distsync.testsupport.api.InheritedMethods;
import io.distsync.time.Scheduler;
import io.distsync.version.Version;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CheckedBackendTest {

    @Test
    void onlyKnownMethodsBypassTheCheck() {
        assertThat(InheritedMethods.of(CheckedBackend.class))
                .containsExactly(
                        "admin", "catchUp", "close", "openCacheStore", "origin", "readClock", "turns", "unwrap");
    }

    @ParameterizedTest
    @CsvSource({"startsStale, 1", "unrelated, 0"})
    void heldSubscriptionIsStaleIfTheBackendStartsStale(String detail, int reports) {
        RestoreCheck check = new RestoreCheck(
                () -> CompletableFuture.failedFuture(new BackendUnavailableException("away")), mock(Scheduler.class));
        ChangeListener listener = mock(ChangeListener.class);

        try (SyncBackend backend = new CheckedBackend(new DeclaringBackend("other", Map.of(detail, "true")), check)) {
            backend.follow("topic", Version.ABSENT, Scope.log(), listener).close();
        }

        verify(listener, times(reports)).onState(FeedState.STALE);
        verifyNoMoreInteractions(listener);
    }
}
