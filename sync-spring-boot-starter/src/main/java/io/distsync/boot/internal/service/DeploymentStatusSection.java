package io.distsync.boot.internal.service;

import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.internal.deployment.Disagreements;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Shows where this deployment disagrees with the store. The health stays up, because all nodes would report it at once. */
record DeploymentStatusSection(Disagreements disagreements) implements StatusSection {

    @Override
    public String name() {
        return "deployment";
    }

    @Override
    public @Nullable Map<String, List<String>> describe(int limit) {
        List<String> messages = disagreements.messages();
        return messages.isEmpty()
                ? null
                : Map.of("disagreements", messages.stream().limit(limit).toList());
    }

    @Override
    public @Nullable Report health() {
        Map<String, List<String>> details = describe(Integer.MAX_VALUE);
        return details == null ? null : new Report(Level.UP, details);
    }
}
