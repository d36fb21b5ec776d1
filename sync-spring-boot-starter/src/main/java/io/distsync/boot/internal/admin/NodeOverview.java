package io.distsync.boot.internal.admin;

import io.distsync.SyncService;
import io.distsync.backend.BackendInfo;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.codec.JacksonCodec;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.springframework.core.io.ClassPathResource;

/** Describes this node from memory, so that operators get an answer while the store is unreachable. */
public record NodeOverview(SyncService service, Iterable<StatusSection> sections, String node) {

    static String release() {
        try {
            return new ClassPathResource("release.txt", NodeOverview.class)
                    .getContentAsString(StandardCharsets.UTF_8)
                    .strip();
        } catch (IOException e) {
            return "unknown";
        }
    }

    Map<String, Object> describe() {
        BackendInfo store = service.backend().info();
        Map<String, Object> overview = new LinkedHashMap<>();
        overview.put("mode", store.name());
        overview.put("node", node);
        overview.put("release", release());
        overview.put("storesJson", service.codec() instanceof JacksonCodec);
        overview.put("details", new TreeMap<>(store.details()));
        Instant unreachableSince = store.unreachableSince();
        if (unreachableSince != null) {
            overview.put("unreachableSince", unreachableSince.toString());
        }
        overview.put("health", health(store));
        return overview;
    }

    private Map<String, Object> health(BackendInfo store) {
        Map<String, Object> health = new TreeMap<>();
        for (StatusSection section : sections) {
            StatusSection.Report report = section.health();
            if (report != null) {
                health.put(section.name(), section(report.level(), report.details()));
            }
        }
        int stale = service.status().notCurrent().size();
        if (stale > 0) {
            health.put("views", section(StatusSection.Level.DEGRADED, Map.of("staleTopics", stale)));
        }
        BackendInfo.Broadcast broadcast = store.broadcast();
        if (broadcast != null && (broadcast.unreachableSince() != null || broadcast.problem() != null)) {
            String problem = Objects.requireNonNullElse(
                    broadcast.problem(), broadcast.system() + " is unreachable since " + broadcast.unreachableSince());
            health.put(
                    "broadcast",
                    section(StatusSection.Level.DEGRADED, Map.of("problem", problem, "pending", broadcast.pending())));
        }
        return health;
    }

    private static Map<String, Object> section(StatusSection.Level level, Map<String, ?> details) {
        return Map.of("level", level.name(), "details", new TreeMap<>(details));
    }
}
