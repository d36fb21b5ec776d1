package io.distsync.boot.internal.config.endpoint;

import io.distsync.backend.FeedState;
import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.internal.StoreResetListener;
import io.distsync.boot.internal.config.importing.CacheFile;
import io.distsync.boot.internal.config.importing.LiveEnvironment;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.ConfigStatus;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.recipe.node.StoredNode;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the configuration to the health indicator and the endpoints. Rejected, stale or lost values mean
 * {@code DEGRADED}.
 */
public final class ConfigSection implements StatusSection, StoreResetListener, StoredNode.Contributor {

    private static final Logger log = LoggerFactory.getLogger(ConfigSection.class);
    private static final int MAX_IGNORED_KEYS = 20;

    private final String application;
    private final LiveEnvironment live;

    /** The versions in the cache file, if the node has started with an empty store. */
    private final Map<String, Long> lostBeforeStart;

    /** Whether a test clears the store on purpose. */
    private volatile boolean expectsLoss;

    public ConfigSection(String application, LiveEnvironment live, @Nullable CacheFile cache) {
        this.application = application;
        this.live = live;
        this.lostBeforeStart = cache == null ? Map.of() : findLostVersions(live.initial(), cache);
    }

    /** Only the cache file tells a starting node that the store once had documents. */
    private static Map<String, Long> findLostVersions(ConfigSnapshot initial, CacheFile cache) {
        if (initial.documents().stream().anyMatch(document -> document.version() > 0)) {
            return Map.of();
        }
        Map<String, Long> cached = versions(cache.read(initial.profiles()).orElse(initial));
        cached.values().removeIf(version -> version == 0);
        if (!cached.isEmpty()) {
            LogEvent.CONFIG_MISSING
                    .on(log)
                    .log("Started without stored configuration, although {} has the versions {}", cache.file(), cached);
        }
        return cached;
    }

    @Override
    public String name() {
        return "config";
    }

    @Override
    public Map<String, Object> describe(int limit) {
        return details(live.status(), limit);
    }

    @Override
    public Report health() {
        ConfigStatus status = live.status();
        boolean isCurrent = status.problems().isEmpty()
                && status.feed() == FeedState.CURRENT
                && lostVersions(status).isEmpty();
        return new Report(isCurrent ? Level.UP : Level.DEGRADED, details(status, Integer.MAX_VALUE));
    }

    @Override
    public StoredNode addTo(StoredNode node) {
        ConfigStatus status = live.status();
        Map<String, Long> used = versions(status.active());
        Map<String, Long> rejected = status.problems().isEmpty() ? new HashMap<>() : versions(status.latest());
        rejected.entrySet().removeAll(used.entrySet());
        return node.withConfig(
                new StoredNode.ConfigUse(application, used, rejected, status.feed() == FeedState.CURRENT));
    }

    @Override
    public void afterReset() {
        expectsLoss = true;
    }

    private Map<String, Long> lostVersions(ConfigStatus status) {
        Map<String, Long> lost = new TreeMap<>(lostBeforeStart);
        lost.keySet().removeIf(profile -> status.latest().document(profile).version() > 0);
        lost.putAll(status.lostVersions());
        return expectsLoss ? Map.of() : lost;
    }

    private Map<String, Object> details(ConfigStatus status, int limit) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("application", application);
        details.put("feed", status.feed().name());
        details.put("versions", versions(status.active()));
        if (!status.problems().isEmpty()) {
            details.put("rejectedVersions", versions(status.latest()));
            details.put("problems", status.problems().stream().limit(limit).toList());
        }
        Map<String, Long> lost = lostVersions(status);
        if (!lost.isEmpty()) {
            details.put("lostVersions", lost);
        }
        List<String> restartRequired = live.restartRequired();
        if (!restartRequired.isEmpty()) {
            details.put("restartRequired", restartRequired.stream().limit(limit).toList());
        }
        List<String> ignored = live.ignoredKeys();
        if (!ignored.isEmpty()) {
            details.put("ignoredKeyCount", ignored.size());
            details.put(
                    "ignoredKeys",
                    ignored.stream().limit(Math.min(limit, MAX_IGNORED_KEYS)).toList());
        }
        return details;
    }

    private static Map<String, Long> versions(ConfigSnapshot snapshot) {
        Map<String, Long> versions = new LinkedHashMap<>();
        snapshot.documents().forEach(document -> versions.put(document.profile(), document.version()));
        return versions;
    }
}
