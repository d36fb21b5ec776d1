package io.distsync.release;

import io.distsync.SyncService;
import io.distsync.config.ConfigChange;
import io.distsync.config.LiveConfig;
import io.distsync.config.SyncConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Executes the commands for configuration. */
final class ConfigNode implements ConfigCommands {

    private final String owner;
    private final SyncService service;
    private final Map<String, SyncConfig> configs = new HashMap<>();
    private final Map<List<String>, LiveConfig<Map<String, String>>> watched = new HashMap<>();

    ConfigNode(String owner, SyncService service) {
        this.owner = owner;
        this.service = service;
    }

    @Override
    public boolean configure(String application, String profile, long expectedVersion, Map<String, String> values) {
        return write(application, ConfigChange.of(profile, expectedVersion).setAll(values));
    }

    @Override
    public boolean rollBack(String application, String profile, long expectedVersion, long target) {
        return write(application, ConfigChange.of(profile, expectedVersion).rollBackTo(target));
    }

    private boolean write(String application, ConfigChange change) {
        return open(application).write(change.author(owner).reason("Zoë asked")).isApplied();
    }

    @Override
    public List<Revision> revisions(String application, String profile) {
        return open(application).history(profile, 20).stream()
                .map(document -> new Revision(
                        document.version(),
                        document.values(),
                        document.author(),
                        document.reason(),
                        document.time().toString()))
                .toList();
    }

    @Override
    public Map<String, String> liveValues(String application, String profile) {
        SyncConfig config = open(application);
        return watched.computeIfAbsent(
                        List.of(application, profile),
                        absent -> config.watch(
                                config.snapshot(List.of(profile)),
                                snapshot -> snapshot.document(profile).values()))
                .get();
    }

    private SyncConfig open(String application) {
        return configs.computeIfAbsent(
                application, name -> SyncConfig.builder(service, name).build());
    }
}
