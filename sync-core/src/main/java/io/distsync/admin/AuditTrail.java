package io.distsync.admin;

import io.distsync.SyncService;
import java.util.List;
import java.util.Optional;

final class AuditTrail implements ResourceKind {

    AuditTrail(SyncService service) {}

    void record(Action action, String actor, String reason, Runnable work) {
        work.run();
    }

    @Override
    public String name() {
        return "audit";
    }

    @Override
    public ResourcePage list(ResourceQuery query) {
        return new ResourcePage(List.of(), null);
    }

    @Override
    public Optional<Resource> find(String id, ResourceQuery query) {
        return Optional.empty();
    }
}
