package io.distsync.sample.raft;

import io.distsync.backend.raft.RaftStatus;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.registry.RegistrationOptions;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.ServiceView;
import io.distsync.registry.SyncRegistry;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * Serves this node's view of the Raft cluster to the live page. A follower hears only from the leader, so its status
 * does not show which members run. Each member therefore registers under its name.
 */
@RestController
final class RaftController {

    private static final Logger log = LoggerFactory.getLogger(RaftController.class);

    private static final String SERVICE = "raft-members";

    /** Uses a short lease, so that a killed member is soon marked as down. */
    private static final RegistrationOptions OPTIONS =
            RegistrationOptions.defaults().withLease(Duration.ofSeconds(10));

    /**
     * The cluster as this node sees it. Both values are absent in the other modes.
     *
     * @param running the names of the running members, or {@code null} while this node cannot know them
     */
    record RaftView(@Nullable RaftStatus status, @Nullable List<String> running) {}

    private final @Nullable RaftSyncBackend backend;
    private final @Nullable ServiceView members;

    RaftController(ObjectProvider<RaftSyncBackend> raft, SyncRegistry registry) {
        backend = raft.getIfAvailable();
        members = backend == null ? null : register(registry, backend.status().name());
    }

    private static ServiceView register(SyncRegistry registry, String name) {
        var unused = registry.registerAsync(
                        ServiceInstance.of(SERVICE, "localhost", 0).withId(name), OPTIONS)
                .whenComplete((registration, failure) -> {
                    if (failure != null) {
                        log.error("Member '{}' is not registered, so other nodes show it as down", name, failure);
                    }
                });
        return registry.instances(SERVICE);
    }

    @GetMapping("/api/raft")
    RaftView raft() {
        if (backend == null || members == null) {
            return new RaftView(null, null);
        }
        RaftStatus status = backend.status();
        boolean known = status.hasMajority() && members.status().isCurrent();
        return new RaftView(
                status, known ? members.all().stream().map(ServiceInstance::id).toList() : null);
    }
}
