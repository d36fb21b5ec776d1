package io.distsync.backend.kafka;

import io.distsync.internal.concurrent.Futures;
import io.distsync.time.Scheduler;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the Kafka topics of a backend. Creates missing Kafka topics, and corrects or rejects settings that would lose
 * records.
 */
final class KafkaTopics {

    /*
     * Threads. Each Kafka topic has one sequence of inspections, which alternates between the scheduler and the admin
     * client's thread. Other threads read volatile fields.
     */

    private static final Logger log = LoggerFactory.getLogger(KafkaTopics.class);

    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final Duration SOON = Duration.ofMillis(50);

    private static final int FAILURES_BEFORE_REPORT = 3;

    /** Kafka topics are inspected periodically, because an operator may resize, delete or repair them. */
    private static final int BEATS_TO_REFRESH = 30;

    private static final Duration LONGEST_REFRESH = Duration.ofSeconds(30);

    /**
     * The settings for creating Kafka topics.
     *
     * @param create whether to create missing Kafka topics and correct unsuitable settings
     * @param partitions the partition count of the shared Kafka topic
     * @param replication {@code null} for the brokers' default
     * @param retention {@code null} for the brokers' default
     */
    record Settings(
            boolean create,
            int partitions,
            @Nullable Short replication,
            @Nullable Duration retention,
            int maxRecordBytes,
            Duration heartbeat) {

        /** Returns the record limit of a Kafka topic that has not been inspected yet. */
        int expectedRecordLimit() {
            return create ? maxRecordBytes : TopicSettings.assumedRecordLimit(maxRecordBytes);
        }
    }

    interface Listener {

        /** Called when a Kafka topic becomes usable or changes its partition count. */
        void ready(KafkaTopic target);
    }

    static final class KafkaTopic {

        private final String usualName;
        private volatile String name;
        private volatile int partitions;
        private volatile int recordLimit;
        private volatile @Nullable String problem;
        private volatile @Nullable TopicProfile profile;

        private int failures;

        private boolean justCreated;
        private boolean checked;

        private KafkaTopic(String usualName, String name, int recordLimit) {
            this.recordLimit = recordLimit;
            this.usualName = usualName;
            this.name = name;
        }

        /** Returns the actual name, or the planned name if the Kafka topic does not exist yet. */
        String name() {
            return name;
        }

        /** Returns the size of the largest record that the Kafka topic accepts. */
        int recordLimit() {
            return recordLimit;
        }

        /** Returns the partition count, or 0 while the Kafka topic is unusable. */
        int partitions() {
            return partitions;
        }
    }

    private final TopicAdmin topics;
    private final TopicNames names;
    private final Settings settings;
    private final TopicSettings topicSettings;
    private final Scheduler scheduler;
    private final BrokerHeartbeat heartbeat;
    private final Duration refresh;
    private final Listener listener;
    private final Map<String, KafkaTopic> kafkaTopics = new LinkedHashMap<>();
    private final CompletableFuture<Void> firstInspection = new CompletableFuture<>();
    private volatile boolean closed;

    KafkaTopics(
            Admin admin,
            TopicNames names,
            Settings settings,
            Scheduler scheduler,
            BrokerHeartbeat heartbeat,
            Listener listener) {
        topics = new TopicAdmin(admin);
        this.names = names;
        this.settings = settings;
        topicSettings = new TopicSettings(settings.maxRecordBytes(), settings.retention());
        this.scheduler = scheduler;
        this.heartbeat = heartbeat;
        Duration beats = settings.heartbeat().multipliedBy(BEATS_TO_REFRESH);
        refresh = beats.compareTo(LONGEST_REFRESH) < 0 ? beats : LONGEST_REFRESH;
        this.listener = listener;
        names.all()
                .forEach(name -> kafkaTopics.put(
                        name, new KafkaTopic(name, nameToCreate(name), settings.expectedRecordLimit())));
    }

    void start() {
        // Startup does not wait for an unreachable broker.
        heartbeat.firstFailure().thenAccept(firstInspection::complete);
        kafkaTopics.values().forEach(this::inspect);
    }

    /** Returns the Kafka topic that carries the given topic. */
    KafkaTopic of(String topic) {
        return Objects.requireNonNull(kafkaTopics.get(names.of(topic)));
    }

    /** Returns the names of the usable Kafka topics. */
    List<String> usable() {
        return kafkaTopics.values().stream()
                .filter(target -> target.partitions > 0)
                .map(KafkaTopic::name)
                .toList();
    }

    /** Returns the reasons why Kafka topics are unusable, or {@code null}. */
    @Nullable
    String problem() {
        return kafkaTopics.values().stream()
                .map(target -> target.problem)
                .filter(Objects::nonNull)
                .reduce((first, second) -> first + "; " + second)
                .orElse(null);
    }

    /** Completes when every Kafka topic has been inspected once, or when a heartbeat first fails. */
    CompletableFuture<Void> firstInspection() {
        return firstInspection;
    }

    /** Stops all requests. Call this before closing the admin client. */
    void close() {
        closed = true;
    }

    private String nameToCreate(String usualName) {
        return names.isTaken(usualName) ? names.alternative(usualName) : usualName;
    }

    private void inspect(KafkaTopic target) {
        if (closed) {
            return;
        }
        topics.describe(names.evidence(target.usualName))
                .exceptionallyCompose(failure -> ifMissing(failure, () -> describeAlternative(target)))
                .thenCompose(described -> check(target, described))
                .exceptionallyCompose(
                        failure -> ifMissing(failure, () -> create(target, nameToCreate(target.usualName))))
                .whenComplete((found, failure) -> scheduleInspection(target, failure));
    }

    private static <T> CompletionStage<T> ifMissing(Throwable failure, Supplier<CompletionStage<T>> next) {
        Throwable cause = Futures.unwrap(failure);
        return cause instanceof UnknownTopicOrPartitionException ? next.get() : CompletableFuture.failedFuture(cause);
    }

    /** Treats a missing permission for the alternative name as a missing Kafka topic. */
    private CompletionStage<TopicDescription> describeAlternative(KafkaTopic target) {
        String name = names.alternative(target.usualName);
        return topics.describe(List.of(name)).exceptionallyCompose(failure -> {
            Throwable cause = Futures.unwrap(failure);
            return CompletableFuture.failedFuture(
                    cause instanceof AuthorizationException ? new UnknownTopicOrPartitionException(name) : cause);
        });
    }

    private CompletionStage<Void> create(KafkaTopic target, String name) {
        target.name = name;
        if (!settings.create()) {
            return markUnusable(target, "it does not exist, and topics are not to be created" + howToCreate(target));
        }
        NewTopic topic = new NewTopic(
                name, Optional.of(partitionsToCreate(target)), Optional.ofNullable(settings.replication()));
        return topics.create(topic.configs(topicSettings.initial()))
                .handle((created, failure) -> {
                    Throwable cause = failure == null ? null : Futures.unwrap(failure);
                    if (cause == null) {
                        KafkaLogEvent.BROADCAST_TOPIC_CREATED.on(log).log("Created Kafka topic {}", name);
                    }
                    if (cause == null || cause instanceof TopicExistsException) {
                        target.justCreated = true; // The metadata needs a moment to propagate.
                        return CompletableFuture.<Void>completedFuture(null);
                    }
                    if (cause instanceof InvalidTopicException && name.equals(target.usualName)) {
                        log.debug("Kafka topic {} gets its alternative name", name, cause);
                        return create(target, names.alternative(name));
                    }
                    return cause instanceof AuthorizationException
                            ? markUnusable(
                                    target,
                                    "it does not exist and may not be created without the permission Create"
                                            + howToCreate(target))
                            : CompletableFuture.<Void>failedFuture(cause);
                })
                .thenCompose(done -> done);
    }

    private int partitionsToCreate(KafkaTopic target) {
        return names.isShared(target.usualName) ? settings.partitions() : 1;
    }

    private String howToCreate(KafkaTopic target) {
        return " (kafka-topics.sh --create --topic " + target.name + " --partitions " + partitionsToCreate(target)
                + " --config cleanup.policy=delete)";
    }

    private CompletionStage<Void> check(KafkaTopic target, TopicDescription described) {
        if (!target.name.equals(described.name())) {
            target.partitions = 0; // usable() then announces the new name
            target.name = described.name();
        }
        // The limit stays the same while a broker runs, so it is read for a new topic only.
        CompletionStage<Long> largestRequest = target.partitions > 0
                ? CompletableFuture.completedFuture(Long.MAX_VALUE)
                : topics.largestRequest(described);
        return topics.settings(target.name)
                .thenCombine(largestRequest, (present, largest) -> check(target, described, present, largest))
                .handle((checked, failure) -> {
                    Throwable cause = failure == null ? null : Futures.unwrap(failure);
                    if (cause != null && hidesSettings(target, cause)) {
                        log.debug("Cannot read the settings of Kafka topic {}; skipping the check", target.name, cause);
                        return usable(target, described, Map.of());
                    }
                    return cause == null ? checked : CompletableFuture.<Void>failedFuture(cause);
                })
                .thenCompose(done -> done);
    }

    /** Returns whether the broker refuses to describe settings, or has repeatedly ignored the request. */
    private static boolean hidesSettings(KafkaTopic target, Throwable cause) {
        return !(cause instanceof RetriableException)
                || (cause instanceof TimeoutException && target.failures > 0 && !target.checked);
    }

    private CompletionStage<Void> check(
            KafkaTopic target, TopicDescription described, Config present, long largestRequest) {
        target.checked = true;
        if (largestRequest < settings.maxRecordBytes()) {
            return markUnusable(
                    target,
                    "its broker takes requests of at most " + largestRequest + " bytes (" + TopicAdmin.LARGEST_REQUEST
                            + "), but must take " + settings.maxRecordBytes()
                            + " for the maximum payload size; raise the setting or lower that size");
        }
        Map<String, String> changes = settings.create() ? topicSettings.changes(present) : Map.of();
        Map<String, String> changed = new HashMap<>(TopicSettings.values(present));
        changed.putAll(changes);
        String problem = topicSettings.problem(changed);
        if (problem != null) {
            return markUnusable(target, problem);
        }
        if (changes.isEmpty()) {
            return usable(target, described, changed);
        }
        Map<String, String> unchanged = TopicSettings.values(present);
        return topics.change(target.name, changes)
                .handle((done, failure) -> {
                    if (failure == null) {
                        KafkaLogEvent.BROADCAST_TOPIC_CHANGED
                                .on(log)
                                .log("Changed settings of Kafka topic {}: {}", target.name, changes);
                        return usable(target, described, changed);
                    }
                    Throwable cause = Futures.unwrap(failure);
                    if (cause instanceof RetriableException) {
                        return CompletableFuture.<Void>failedFuture(cause);
                    }
                    return topicSettings.problem(unchanged) == null
                            ? usable(target, described, unchanged)
                            : markUnusable(
                                    target, "it needs " + changes + ", but cannot be changed: " + cause.getMessage());
                })
                .thenCompose(done -> done);
    }

    private CompletionStage<Void> usable(KafkaTopic target, TopicDescription described, Map<String, String> present) {
        TopicProfile profile = TopicProfile.of(described, present);
        profile.warnIfRecreated(target.profile, log);
        target.profile = profile;
        target.recordLimit = topicSettings.recordLimit(present);
        int now = described.partitions().size();
        boolean differs = target.partitions != now;
        target.partitions = now;
        target.problem = null;
        if (differs) {
            listener.ready(target);
        }
        settle();
        return CompletableFuture.completedFuture(null);
    }

    private CompletionStage<Void> markUnusable(KafkaTopic target, String reason) {
        String problem = "Kafka topic " + target.name + " cannot be used: " + reason;
        if (!problem.equals(target.problem)) {
            KafkaLogEvent.BROADCAST_TOPIC_UNUSABLE.on(log).log("{}", problem);
        }
        target.problem = problem;
        target.partitions = 0;
        settle();
        return CompletableFuture.completedFuture(null);
    }

    private void settle() {
        if (kafkaTopics.values().stream().allMatch(target -> target.partitions > 0 || target.problem != null)) {
            firstInspection.complete(null);
        }
    }

    /** Records the result of an inspection and schedules the next one. */
    private void scheduleInspection(KafkaTopic target, @Nullable Throwable failure) {
        Throwable cause = failure == null ? null : Futures.unwrap(failure);
        if (cause == null) {
            target.failures = 0;
        } else if (cause instanceof AuthorizationException || cause instanceof InvalidTopicException) {
            var unused = markUnusable(target, String.valueOf(cause.getMessage()));
        } else { // too few brokers at the moment, or none
            log.debug("Failed to inspect Kafka topic {}", target.name, cause);
            target.failures++;
            if (target.failures >= FAILURES_BEFORE_REPORT && heartbeat.isReachable() && target.partitions == 0) {
                target.problem = "Kafka topic " + target.name + " cannot be used yet: " + cause;
            }
        }
        Duration pause = target.justCreated ? SOON : target.partitions > 0 ? refresh : RETRY;
        target.justCreated = false;
        scheduler.schedule(() -> inspect(target), pause);
    }
}
