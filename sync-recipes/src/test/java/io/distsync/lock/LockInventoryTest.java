package io.distsync.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.Page;
import io.distsync.backend.StoreAdmin;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.TopicListing;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class LockInventoryTest {

    @Test
    @Timeout(60)
    @DisplayName("O12: a page ends with a cursor although the store has free locks without end")
    void endlessFreeLocks() {
        StoreAdmin endless = (StoreAdmin) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {StoreAdmin.class},
                (proxy, method, arguments) -> CompletableFuture.completedFuture(
                        method.getName().equals("peek")
                                ? Page.NOTHING
                                : new TopicListing(List.of("lock:free"), "more")));
        try (SyncService local = SyncService.local();
                SyncService service = SyncService.using(withAdmin(local.backend(), endless));
                SyncLocks locks = SyncLocks.using(service)) {
            ResourcePage page = locks.inventory().list(ResourceQuery.defaults());

            assertThat(page.resources()).isEmpty();
            assertThat(page.next()).isNotNull();
        }
    }

    private static SyncBackend withAdmin(SyncBackend backend, StoreAdmin admin) {
        return new ForwardingSyncBackend(backend) {
            @Override
            public Optional<StoreAdmin> admin() {
                return Optional.of(admin);
            }
        };
    }
}
