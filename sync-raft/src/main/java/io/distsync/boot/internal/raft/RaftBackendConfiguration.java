package io.distsync.boot.internal.raft;

import io.distsync.backend.raft.RaftStartupException;
import io.distsync.backend.raft.RaftSyncBackend;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.distsync.boot.internal.BackgroundWork;
import io.distsync.time.TimeSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.task.SimpleAsyncTaskExecutor;

/** Starts the Raft member, and explains a failed start in terms of properties. */
@EnableConfigurationProperties(SyncRaftProperties.class)
class RaftBackendConfiguration {

    private static final String RATIS_LOGGER = "org.apache.ratis";

    /** Does not wait for a majority, so the members may start in any order. */
    @Bean
    RaftSyncBackend syncBackend(
            SyncProperties sync,
            SyncRaftProperties raft,
            TimeSource time,
            ObjectProvider<SslBundles> bundles,
            ObjectProvider<LoggingSystem> logging) {
        RaftSyncBackend.Builder builder = builder(sync, raft).time(time);
        String bundle = raft.ssl().bundle();
        if (bundle != null) {
            ReloadingSslBundle ssl = ReloadingSslBundle.of(bundles.getIfAvailable(), bundle);
            builder.tls(ssl::keyManager, ssl::trustManager);
        }
        logging.ifUnique(RaftBackendConfiguration::limitRatisLogging);
        return startAsDaemon(builder);
    }

    /** A member serves the others, even if its application has no work of its own. */
    @Bean
    @Lazy(false)
    BackgroundWork syncRaftMembership() {
        return new Membership();
    }

    /** The threads of Ratis inherit the status of their creator, and only {@code sync.lifecycle.keep-alive} should keep the JVM alive. */
    private static RaftSyncBackend startAsDaemon(RaftSyncBackend.Builder builder) {
        SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor("distsync-raft-start-");
        threads.setDaemon(true);
        try {
            return CompletableFuture.supplyAsync(() -> start(builder), threads).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private static RaftSyncBackend.Builder builder(SyncProperties sync, SyncRaftProperties raft) {
        RaftSyncBackend.Builder builder = RaftSyncBackend.builder(raft.determineDirectory());
        set("sync.raft.members", raft.addressesByName(), builder::members);
        set("sync.raft.name", raft.name(), builder::name);
        set("sync.raft.cluster", raft.cluster(), builder::cluster);
        set("sync.raft.listener-address", raft.listenerAddress(), builder::listener);
        set("sync.raft.bind-address", raft.bindAddress(), builder::bindAddress);
        set("sync.raft.election-timeout", raft.electionTimeout(), builder::electionTimeout);
        set("sync.raft.request-timeout", raft.determineRequestTimeout(), builder::requestTimeout);
        set("sync.raft.snapshot-threshold", raft.snapshotThreshold().toBytes(), builder::snapshotThresholdBytes);
        set("sync.raft.max-pending", raft.maxPending(), builder::maxPending);
        set("sync.raft.quota", raft.quota(), quota -> builder.quotaBytes(quota.toBytes()));
        set("sync.raft.discard-log-from", raft.discardLogFrom(), builder::discardLogFrom);
        set("sync.max-payload-size", Math.toIntExact(sync.maxPayloadSize().toBytes()), builder::maxPayloadBytes);
        return builder.allowPlaintext(raft.allowPlaintext()).sweep(sync.lease().sweep());
    }

    /** The builder defines the limits, and this method adds the name of the property. */
    private static <T> void set(String property, @Nullable T value, Consumer<T> setter) {
        try {
            if (value != null) {
                setter.accept(value);
            }
        } catch (IllegalArgumentException e) {
            throw cannotStart(e, "Change " + property + ".");
        }
    }

    private static RaftSyncBackend start(RaftSyncBackend.Builder builder) {
        try {
            return builder.build();
        } catch (RaftStartupException e) {
            throw cannotStart(e, action(e.reason()));
        } catch (IllegalArgumentException e) {
            throw cannotStart(
                    e,
                    "Set sync.raft.name to one of the names in sync.raft.members. A node without a vote needs another"
                            + " name and its own sync.raft.listener-address.");
        }
    }

    private static SyncConfigurationException cannotStart(RuntimeException cause, String action) {
        SyncConfigurationException failure =
                new SyncConfigurationException("The Raft member cannot start: " + cause.getMessage(), action);
        failure.initCause(cause);
        return failure;
    }

    private static String action(RaftStartupException.Reason reason) {
        return switch (reason) {
            case ADDRESS_UNAVAILABLE ->
                "Stop the process that uses the port, or change the address in sync.raft.members or sync.raft.listener-address."
                        + " If this member's address does not belong to this machine, set sync.raft.bind-address.";
            case DIRECTORY_LOCKED ->
                "Give each member its own sync.raft.directory, or stop the other process. Tests can use"
                        + " @AutoConfigureSync instead of Raft mode.";
            case DIRECTORY_UNUSABLE ->
                "Make sync.raft.directory writable, or apply the repair that the description names. If a majority of the other members is"
                        + " running, you can also move the directory away: this member then receives the state from them.";
            case OTHER_CLUSTER ->
                "Correct sync.raft.cluster and sync.raft.members, or set sync.raft.directory to an empty directory.";
            case OTHER_MEMBER -> "Correct sync.raft.name, or set sync.raft.directory to the directory of this member.";
            case TLS_REQUIRED ->
                "Set sync.raft.ssl.bundle to an SSL bundle with a key store and a trust store. If only the members"
                        + " can reach the port, you may set sync.raft.allow-plaintext=true instead.";
        };
    }

    /** Ratis logs each setting at INFO and each failed call at WARN. The backend logs each event once. */
    private static void limitRatisLogging(LoggingSystem logging) {
        LoggerConfiguration logger = logging.getLoggerConfiguration(RATIS_LOGGER);
        if (logger == null || logger.getConfiguredLevel() == null) {
            logging.setLogLevel(RATIS_LOGGER, LogLevel.ERROR);
        }
    }

    private static final class Membership implements BackgroundWork {

        @Override
        public CompletableFuture<?> whenDefined() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public boolean awaitsReadiness() {
            return false;
        }
    }
}
