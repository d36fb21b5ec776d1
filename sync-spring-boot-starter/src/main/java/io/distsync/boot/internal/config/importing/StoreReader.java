package io.distsync.boot.internal.config.importing;

import io.distsync.SyncService;
import io.distsync.backend.Selection;
import io.distsync.backend.SyncBackend;
import io.distsync.boot.internal.restore.StartupRestore;
import io.distsync.codec.Codec;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.SyncConfig;
import io.distsync.internal.text.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Opens the stored configuration for one query, before the application has its own {@link SyncConfig}. */
final class StoreReader {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** Part of the stored format of {@link SyncConfig}. */
    private static final String TOPIC_PREFIX = "config:";

    private final StartupBackend startup;
    private final String application;
    private final List<String> profiles;
    private final @Nullable Codec codec;
    private final Duration importTimeout;
    private final boolean optional;

    StoreReader(
            StartupBackend startup,
            String application,
            List<String> profiles,
            @Nullable Codec codec,
            @Nullable Duration importTimeout,
            boolean optional) {
        this.startup = startup;
        this.application = application;
        this.profiles = profiles;
        this.codec = codec;
        this.importTimeout = Objects.requireNonNullElse(importTimeout, TIMEOUT);
        this.optional = optional;
    }

    /** Reads the store that the properties name. */
    ConfigSnapshot fromProperties(Function<SyncConfig, ConfigSnapshot> query) {
        // The import timeout limits the wait for other processes, not the reading of a copy in memory.
        Duration timeout = startup.readsOffline() ? TIMEOUT : importTimeout;
        return startup.read(topic(), backend -> read(backend, timeout, query));
    }

    /** Reads the file of a restore that has not completed. */
    Optional<ConfigSnapshot> fromBackup(StartupRestore restore, Function<SyncConfig, ConfigSnapshot> query) {
        return restore.read(topic(), backend -> read(backend, TIMEOUT, query));
    }

    /** Reads through a {@link SyncService} or a {@link SyncBackend}. */
    ConfigSnapshot fromBean(Object store, Function<SyncConfig, ConfigSnapshot> query) {
        return store instanceof SyncService service
                ? read(service, query)
                : read((SyncBackend) store, importTimeout, query);
    }

    private <R> R read(SyncBackend backend, Duration timeout, Function<SyncConfig, R> query) {
        try (SyncService service = SyncService.builder(backend)
                .name("import")
                .codec(Objects.requireNonNullElseGet(codec, Codec::json))
                .timeout(timeout)
                .shutdownGrace(Duration.ZERO)
                .build()) {
            return read(service, query);
        }
    }

    private <R> R read(SyncService service, Function<SyncConfig, R> query) {
        try (SyncConfig config = SyncConfig.builder(service, application).build()) {
            StartupBackend.awaitResponse(
                    () -> config.snapshot(profiles),
                    service.timeout(),
                    optional && !startup.readsOffline()
                            ? () -> service.backend().read(topic(), Selection.none())
                            : CompletableFuture::new);
            return query.apply(config);
        }
    }

    private String topic() {
        return TopicName.of(TOPIC_PREFIX, application);
    }
}
