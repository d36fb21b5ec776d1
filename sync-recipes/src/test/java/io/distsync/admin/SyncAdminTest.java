package io.distsync.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.admin.internal.TopicInventory;
import io.distsync.backend.Commit;
import io.distsync.backend.CommitResult;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.error.RejectedException;
import io.distsync.internal.text.TopicName;
import io.distsync.testsupport.tier.SlowTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

@SlowTest
class SyncAdminTest {

    private static final Action DELETE = new Action("topics", "cart", "delete", "", "1", Map.of());

    private final AtomicBoolean full = new AtomicBoolean();

    @AutoClose
    private final LocalSyncBackend store = LocalSyncBackend.create();

    @AutoClose
    private final SyncService service = SyncService.using(new ForwardingSyncBackend(store) {
        @Override
        public CompletionStage<CommitResult> commit(Commit commit) {
            return full.get() ? CompletableFuture.failedFuture(new RejectedException("full")) : super.commit(commit);
        }
    });

    private final SyncAdmin admin = SyncAdmin.create(service, List.of());

    @Test
    @DisplayName("O3: the audit trail keeps the latest 1,000 actions")
    void trailIsBounded() {
        for (int i = 1; i <= AuditTrail.CAPACITY + 5; i++) {
            admin.audit(DELETE, "ada", Integer.toString(i), () -> {});
        }

        assertThat(reasons()).hasSize(AuditTrail.CAPACITY).startsWith("1005").endsWith("6");
    }

    @Test
    @DisplayName("O3: an action runs although a full store refuses its record")
    void actionThatFreesTheStoreIsRecordedAfterwards() {
        full.set(true);

        admin.audit(DELETE, "ada", "make room", () -> full.set(false));

        assertThat(reasons()).containsExactly("make room");
    }

    @Test
    void invalidRequestsAreRefusedBeforeTheAction() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> admin.perform(DELETE, "ada", ""))
                .withMessage("kind must be one of [audit], but is 'topics'");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> admin.audit(DELETE, "ada", "x".repeat(2_001), () -> full.set(true)))
                .withMessage("reason must have at most 2000 characters, but has 2001");
        assertThat(full).isFalse();
        assertThat(reasons()).isEmpty();
    }

    @Test
    void trailShowsAndFindsTheNameOfAnEscapedId() {
        String id = TopicName.of("lock:", "bob@example.com").substring("lock:".length());

        admin.audit(new Action("locks", id, "release", "", "1", Map.of()), "ada", "", () -> {});

        assertThat(admin.list("audit", ResourceQuery.defaults().withFilter("bob@"))
                        .resources())
                .singleElement()
                .satisfies(record -> {
                    assertThat(record.name()).isEqualTo("release bob@example.com");
                    assertThat(record.details())
                            .containsEntry("resource", "bob@example.com")
                            .containsEntry("resourceId", id);
                });
    }

    @Test
    void argumentThatTheActionDoesNotTakeIsRefused() {
        Topic<String> cart = Topic.of("cart", String.class);
        service.send(cart, "tea");
        ResourceKind topics = TopicInventory.of(service);
        Action deletion = new KindUnderTest(topics).offered("cart", "delete").withArgument("value", "1");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> SyncAdmin.create(service, List.of(topics)).perform(deletion, "ada", ""))
                .withMessageContaining("'value'");
        assertThat(service.fetchLatest(cart)).isPresent();
    }

    private List<Object> reasons() {
        List<Object> reasons = new ArrayList<>();
        ResourceQuery query = ResourceQuery.defaults().withLimit(300);
        do {
            ResourcePage page = admin.list("audit", query);
            page.resources().forEach(record -> reasons.add(record.details().get("reason")));
            query = query.withCursor(page.next());
        } while (query.cursor() != null);
        return reasons;
    }
}
