package io.distsync.backend.faults;

import io.distsync.DistributedSync;
import io.distsync.backend.SyncBackend;
import io.distsync.backend.faults.NodeSettings.Setting;
import io.distsync.backend.raft.RaftSyncBackend;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Runs a node of the operations suite in Raft mode. */
final class RaftNodeStore implements NodeStore {

    /** Low enough that members which join or return receive snapshots. */
    static final int SNAPSHOT_THRESHOLD_BYTES = 256 << 10;

    @Override
    public SyncBackend open(NodeSettings settings) {
        RaftSyncBackend.Builder builder = RaftSyncBackend.builder(Path.of(settings.get(Setting.DIRECTORY)))
                .name(settings.get(Setting.NAME))
                .members(LoadedNodeProcess.JSON.readerForMapOf(String.class).readValue(settings.get(Setting.MEMBERS)))
                .snapshotThresholdBytes(SNAPSHOT_THRESHOLD_BYTES);
        if (settings.has(Setting.LISTENER_ADDRESS)) {
            builder.listener(settings.get(Setting.LISTENER_ADDRESS));
        }
        if (settings.has(Setting.QUOTA_BYTES)) {
            builder.quotaBytes(Long.parseLong(settings.get(Setting.QUOTA_BYTES)));
        }
        if (settings.has(Setting.DISCARD_LOG_FROM)) {
            builder.discardLogFrom(Long.parseLong(settings.get(Setting.DISCARD_LOG_FROM)));
        }
        if (settings.has(Setting.TLS)) {
            PemBundle bundle = new PemBundle(Path.of(settings.get(Setting.TLS)));
            builder.tls(bundle::keys, bundle::trust);
        }
        return builder.build();
    }

    @Override
    public boolean isReady(SyncBackend backend, DistributedSync<?> view) {
        return ((RaftSyncBackend) backend).status().ready();
    }

    @Override
    public Object run(SyncBackend backend, List<String> command) {
        RaftSyncBackend raft = (RaftSyncBackend) backend;
        return switch (command.get(0)) {
            case "status" -> raft.status();
            case "add" -> join(raft.addMember(command.get(1), command.get(2)));
            case "remove" -> join(raft.removeMember(command.get(1)));
            default -> NodeStore.super.run(backend, command);
        };
    }

    private static boolean join(CompletionStage<Void> change) {
        change.toCompletableFuture().join();
        return true;
    }
}
