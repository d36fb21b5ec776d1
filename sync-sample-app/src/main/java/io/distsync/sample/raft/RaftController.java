package io.distsync.sample.raft;

import io.distsync.backend.raft.RaftStatus;
import io.distsync.backend.raft.RaftSyncBackend;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves this node's view of the Raft cluster to the live page. */
@RestController
final class RaftController {

    /** The status of the member, which is absent in the other modes. */
    record RaftView(@Nullable RaftStatus status) {}

    private final @Nullable RaftSyncBackend backend;

    RaftController(ObjectProvider<RaftSyncBackend> backend) {
        this.backend = backend.getIfAvailable();
    }

    @GetMapping("/api/raft")
    RaftView raft() {
        return new RaftView(backend == null ? null : backend.status());
    }
}
