package io.distsync.boot.internal.config.importing;

import io.distsync.backend.SyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import io.distsync.boot.autoconfigure.SyncModeProvider;
import io.distsync.boot.internal.ConnectionWait;
import io.distsync.boot.internal.RequiredLibraries;
import io.distsync.boot.internal.StoreOrigin;
import io.distsync.boot.internal.restore.StartupRestore;
import io.distsync.error.SyncException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.ConfigurableEnvironment;

/** Reads the store of the selected mode before the application has beans. */
final class StartupBackend {

    /** Bounds the start if the JVM never stops loading classes. */
    private static final Duration MAX_CLASS_LOADING = Duration.ofSeconds(30);

    private final @Nullable ClassLoader classLoader;
    private final SyncModeProvider mode;
    private ConfigurableEnvironment environment;

    StartupBackend(ConfigurableEnvironment environment, @Nullable ClassLoader classLoader) {
        this.environment = environment;
        this.classLoader = classLoader;
        this.mode = SyncModeProvider.of(environment, classLoader);
    }

    void moveTo(ConfigurableEnvironment actual) {
        environment = actual;
    }

    /** Passes a backend that can read the topic to the reader, and closes it afterwards. */
    <R> R read(String topic, Function<SyncBackend, R> reader) {
        if (RequiredLibraries.missingClass(mode.requiredLibraries(), classLoader)
                .isEmpty()) {
            return mode.read(environment, topic, reader);
        }
        // The auto-configuration reports the missing library, unless the application has its own backend.
        try (SyncBackend empty = LocalSyncBackend.create()) {
            return reader.apply(empty);
        }
    }

    /** Returns whether the store is known to have a complete restore. The restore itself reports an unusable store. */
    boolean hasCompleteRestore() {
        try {
            return read(StartupRestore.MARKER_TOPIC, StartupRestore::isComplete);
        } catch (SyncException | BeansException | UncheckedIOException e) {
            return false;
        }
    }

    /** Returns whether the application's own nodes form the store, so that a read sees only the copy of this node. */
    boolean readsOffline() {
        return currentMode().readsOffline();
    }

    /** Returns whether {@link #read} sees the store that the beans use. Creates no bean. */
    boolean readsStoreOf(ConfigurableListableBeanFactory beans) {
        return StoreOrigin.of(beans) == StoreOrigin.STARTER
                && currentMode().name().equals(mode.name())
                && mode.readsStoreOf(beans);
    }

    /**
     * Repeats a read until the store responds, or throws its failure. The time in which the JVM loads classes does not
     * count against the timeout.
     */
    static void awaitResponse(Runnable read, Duration timeout, Supplier<CompletionStage<?>> attempt) {
        new StoreProbe(read, attempt).await(ConnectionWait.inThisJvm(timeout.plus(MAX_CLASS_LOADING)), timeout);
    }

    /** An initializer or a {@code @PropertySource} can select another mode after the first read. */
    private SyncModeProvider currentMode() {
        return SyncModeProvider.of(environment, classLoader);
    }
}
