package io.distsync.backup;

import io.distsync.backend.TopicOptions;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The final contents of some topics in a file. It holds their keys and fences in memory, and streams their values. Not thread-safe. */
final class SavedTopics {

    /** @param versions the final version of each key. A file also has the entries that were replaced during the backup */
    record Saved(String topic, TopicOptions options, Map<String, Version> versions, Map<String, Version> fences) {}

    private final BackupFile file;
    private final Manifest manifest;
    private final Consumer<BackupFile.Position> onProgress;
    private final Map<String, Saved> topics = new HashMap<>();
    private @Nullable Saved current;
    private long batchBytes;

    SavedTopics(BackupFile file, Manifest manifest, Set<String> names, Consumer<BackupFile.Position> onProgress)
            throws IOException {
        this.file = file;
        this.manifest = manifest;
        this.onProgress = onProgress;
        forEachItem(names, (saved, item) -> {
            if (item instanceof Item.Put put) {
                saved.versions().put(put.entry().key(), put.entry().version());
            } else if (item instanceof Item.Remove remove) {
                saved.versions().remove(remove.key());
            } else if (item instanceof Item.Fence fence) {
                saved.fences().put(fence.name(), fence.token());
            }
        });
    }

    Optional<Saved> find(String topic) {
        return Optional.ofNullable(topics.get(topic));
    }

    /** Passes the entries to the action, in groups that fit into one commit. */
    void forEachBatch(int maxBytes, BiConsumer<Saved, List<Item.Put>> action) throws IOException {
        Map<String, Item.Put> batch = new LinkedHashMap<>();
        forEachItem(topics.keySet(), (saved, item) -> {
            boolean isFull = batch.size() == Limits.MAX_MUTATIONS || batchBytes + item.payloadBytes() > maxBytes;
            if (!batch.isEmpty() && (isFull || item instanceof Item.End)) {
                action.accept(saved, List.copyOf(batch.values()));
                batch.clear();
                batchBytes = 0;
            }
            if (item instanceof Item.Put put
                    && put.entry()
                            .version()
                            .equals(saved.versions().get(put.entry().key()))) {
                batch.put(put.entry().key(), put);
                batchBytes += put.payloadBytes();
            }
        });
    }

    private void forEachItem(Set<String> names, BiConsumer<Saved, Item> action) throws IOException {
        file.forEachItem(manifest, (item, position) -> {
            if (item instanceof Item.Start start) {
                current = names.contains(start.topic())
                        ? topics.computeIfAbsent(
                                start.topic(),
                                name -> new Saved(name, start.options(), new HashMap<>(), new HashMap<>()))
                        : null;
            } else if (current != null) {
                action.accept(current, item);
            }
            onProgress.accept(position);
        });
    }
}
