package io.distsync.boot.internal.raft;

import io.distsync.backend.raft.RaftStatus;
import io.distsync.boot.autoconfigure.StatusSection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Shows this member's view of the cluster in the {@code sync} endpoint and the {@code sync} health indicator. */
public record RaftStatusSection(Supplier<RaftStatus> source) implements StatusSection {

    @Override
    public String name() {
        return "raft";
    }

    @Override
    public RaftStatus describe(int limit) {
        return source.get();
    }

    @Override
    public Report health() {
        RaftStatus status = source.get();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("name", status.name());
        details.put("role", status.role());
        details.put("hasMajority", status.hasMajority());
        if (status.leader() != null) {
            details.put("leader", status.leader());
        }
        details.put("term", status.term());
        details.put("members", status.members());
        if (status.problem() != null) {
            details.put("problem", status.problem());
        }
        return new Report(level(status), details);
    }

    /** The indicator itself turns a missing majority into DOWN after {@code sync.health.down-after}. */
    private static Level level(RaftStatus status) {
        if (status.role() == RaftStatus.Role.DOWN) {
            return Level.DOWN;
        }
        return status.hasMajority() && status.problem() == null ? Level.UP : Level.DEGRADED;
    }
}
