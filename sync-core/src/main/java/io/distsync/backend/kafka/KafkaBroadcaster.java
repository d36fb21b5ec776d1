package io.distsync.backend.kafka;

import io.distsync.backend.BackendInfo.Broadcast;
import io.distsync.backend.Change;
import io.distsync.backend.kafka.KafkaTopics.KafkaTopic;
import io.distsync.backend.redis.Broadcaster;
import io.distsync.backend.redis.Outbox;
import io.distsync.internal.deployment.Disagreements;
import io.distsync.internal.message.Text;
import io.distsync.time.Scheduler;
import io.distsync.time.TimeSource;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates and closes the Kafka clients, and connects the outbox to the {@link Publisher} and the {@link RecordFeed}.
 *
 * <p>A long outage closes the clients. New ones start when a {@link BrokerProbe} succeeds, and so find brokers at other addresses.
 */
final class KafkaBroadcaster implements Broadcaster, AutoCloseable {

    /*
     * Threads. The starting thread creates the clients. The scheduler retries that, and replaces them. The
     * monitor guards the subscription counts, the closed flag and writes of "components", which any thread may read.
     */

    private static final Logger log = LoggerFactory.getLogger(KafkaBroadcaster.class);

    private static final Duration RETRY = Duration.ofSeconds(1);
    private static final int MAX_DOUBLINGS = 5;
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

    private final ClientConfig clients;
    private final TopicNames names;
    private final KafkaTopics.Settings settings;
    private final Scheduler scheduler;
    private final TimeSource time;
    private final Disagreements disagreements;
    private final CompletableFuture<Void> firstInspection = new CompletableFuture<>();
    private final Map<String, Integer> followers = new HashMap<>();
    private volatile @Nullable Components components;
    private boolean closed;

    /** The start of the outage during which no clients exist. */
    private volatile @Nullable Instant unreachableSince;

    /** The number of times that new clients have reached no broker. Each doubles the time until the next ones. */
    private int futileAttempts;

    /** Why no clients exist. */
    private volatile @Nullable String creationProblem;

    /** The parts that need Kafka clients. */
    private record Components(
            Admin admin,
            BrokerHeartbeat heartbeat,
            List<ClientCheck> checks,
            KafkaTopics kafkaTopics,
            Publisher publisher,
            RecordFeed feed) {

        /** Returns why a client does not reach the cluster, or {@code null}. */
        @Nullable
        String clientProblem() {
            return heartbeat.isReachable()
                    ? checks.stream()
                            .map(ClientCheck::problem)
                            .filter(Objects::nonNull)
                            .reduce((first, second) -> first + "; " + second)
                            .orElse(null)
                    : heartbeat.problem(checks.stream().anyMatch(ClientCheck::responds));
        }

        /** Closes every part, even after a failure or an interrupt, and then restores the interrupt status. */
        void close() {
            boolean interrupted = Thread.interrupted();
            Duration timeout = heartbeat.isReachable() ? FLUSH_TIMEOUT : Duration.ZERO;
            heartbeat.close();
            kafkaTopics.close();
            List<Runnable> steps =
                    new ArrayList<>(List.of(feed::close, () -> publisher.close(timeout), () -> admin.close(timeout)));
            checks.forEach(check -> steps.add(check::close));
            for (Runnable step : steps) {
                try {
                    step.run();
                } catch (RuntimeException e) {
                    KafkaLogEvent.BROADCAST_NOT_CLOSED.on(log).setCause(e).log("Failed to close a Kafka client");
                }
                interrupted |= Thread.interrupted();
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    KafkaBroadcaster(
            ClientConfig clients,
            TopicNames names,
            KafkaTopics.Settings settings,
            Scheduler scheduler,
            TimeSource time,
            Disagreements disagreements) {
        this.clients = clients;
        this.names = names;
        this.settings = settings;
        this.scheduler = scheduler;
        this.time = time;
        this.disagreements = disagreements;
        unreachableSince = time.instant();
    }

    /**
     * Creates the clients and starts connecting.
     *
     * @throws KafkaException if the client settings are invalid
     */
    void start(Outbox outbox) {
        try {
            open(outbox);
        } catch (KafkaException e) {
            if (!ClientConfig.isUnresolved(e)) {
                throw e;
            }
            firstInspection.complete(null);
            KafkaLogEvent.BROADCAST_UNRESOLVED
                    .on(log)
                    .log("No Kafka broker name resolves; retrying: {}", creationProblem);
            scheduler.schedule(() -> retry(outbox), RETRY);
        }
    }

    private void retry(Outbox outbox) {
        List<String> servers = clients.bootstrapServers();
        try {
            if (isClosed()) {
                return;
            } else if (servers.isEmpty() || servers.stream().anyMatch(BrokerProbe::mayRespond)) {
                open(outbox);
            } else {
                scheduler.schedule(() -> retry(outbox), RETRY);
            }
        } catch (RuntimeException e) {
            ClientConfig.logCreationFailure(log, e);
            scheduler.schedule(() -> retry(outbox), doubled(RETRY));
            futileAttempts++;
        }
    }

    private void watch(Components made, Outbox outbox) {
        BrokerHeartbeat heartbeat = made.heartbeat();
        futileAttempts = heartbeat.isReachable() ? 0 : futileAttempts;
        Duration patience = doubled(BrokerHeartbeat.PATIENCE);
        boolean isLost = heartbeat.isReachable()
                ? made.checks().stream().anyMatch(check -> check.isSilentFor(patience))
                : heartbeat.isSilentFor(patience);
        if (isLost && withdraw(made)) {
            futileAttempts++;
            made.close();
            retry(outbox);
        } else if (!isClosed()) {
            scheduler.schedule(() -> watch(made, outbox), RETRY);
        }
    }

    private Duration doubled(Duration first) {
        return first.multipliedBy(1L << Math.min(futileAttempts, MAX_DOUBLINGS));
    }

    private synchronized boolean withdraw(Components made) {
        if (closed) {
            return false;
        }
        unreachableSince = Objects.requireNonNullElse(made.heartbeat().unreachableSince(), time.instant());
        creationProblem = made.clientProblem();
        components = null;
        return true;
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /** Creates the clients outside the monitor, because their DNS lookups may block. */
    private void open(Outbox outbox) {
        Admin admin = create(clients.describeAdmin(), clients::admin);
        BrokerHeartbeat heartbeat = new BrokerHeartbeat(
                clients.describeAdmin(), admin, settings.heartbeat(), scheduler, time, unreachableSince);
        List<ClientCheck> checks = new ArrayList<>();
        Producer<byte[], byte[]> producer = null;
        try {
            producer = create(clients.describeProducer(), clients::producer);
            create(clients.describeConsumer(), clients::consumer) // Validates the consumer settings early.
                    .close(CloseOptions.timeout(Duration.ZERO));
            clients.checks()
                    .forEach((client, factory) ->
                            checks.add(new ClientCheck(client, create(client, factory), heartbeat, scheduler, time)));
        } catch (Throwable e) {
            checks.forEach(ClientCheck::close);
            admin.close(Duration.ZERO);
            if (producer != null) {
                producer.close(Duration.ZERO);
            }
            throw e;
        }
        KafkaTopics kafkaTopics = new KafkaTopics(admin, names, settings, scheduler, heartbeat, this::ready);
        Publisher publisher = new Publisher(producer, clients::producer, kafkaTopics, heartbeat, outbox, scheduler);
        RecordFeed feed =
                new RecordFeed(clients::consumer, admin, kafkaTopics, outbox, scheduler, clients.maxRecordBytes());
        Components made = new Components(admin, heartbeat, checks, kafkaTopics, publisher, feed);
        feed.start();
        if (publish(made)) {
            var unused = kafkaTopics
                    .firstInspection()
                    .thenCompose(done -> CompletableFuture.allOf(kafkaTopics.usable().stream()
                            .map(publisher::prepare)
                            .toArray(CompletableFuture[]::new)))
                    .thenAccept(firstInspection::complete);
            heartbeat.beat();
            checks.forEach(ClientCheck::beat);
            kafkaTopics.start();
            scheduler.schedule(() -> watch(made, outbox), RETRY);
        } else {
            made.close();
        }
    }

    private <C> C create(String client, Supplier<C> factory) {
        try {
            return factory.get();
        } catch (RuntimeException e) {
            creationProblem = BrokerHeartbeat.describe(client, Objects.requireNonNullElse(e.getCause(), e));
            throw e;
        }
    }

    private synchronized boolean publish(Components made) {
        if (closed) {
            return false;
        }
        components = made;
        followers.keySet().forEach(made.feed()::follow);
        return true;
    }

    private void ready(KafkaTopic target) {
        Components now = components;
        if (now != null) {
            var unused = now.publisher().prepare(target.name());
            now.feed().ready(target);
        }
    }

    /** Completes when every Kafka topic is ready or known to be unusable, or when a heartbeat first fails. */
    CompletableFuture<Void> firstInspection() {
        return firstInspection;
    }

    /** Returns the reason why a Kafka topic is unusable, or {@code null}. */
    @Nullable
    String topicProblem() {
        Components now = components;
        return now == null ? null : now.kafkaTopics().problem();
    }

    synchronized void follow(String topic) {
        Components now = components;
        if (followers.merge(topic, 1, Integer::sum) == 1 && now != null) {
            now.feed().follow(topic);
        }
    }

    synchronized void unfollow(String topic) {
        Components now = components;
        if (followers.computeIfPresent(topic, (same, count) -> count == 1 ? null : count - 1) == null && now != null) {
            now.feed().unfollow(topic);
        }
    }

    /** Returns the size of the largest record that Kafka accepts for the topic. */
    int recordLimit(String topic) {
        Components now = components;
        return now == null
                ? settings.expectedRecordLimit()
                : now.kafkaTopics().of(topic).recordLimit();
    }

    /** Sends a commit at once. The result states whether the brokers acknowledged it, and never fails. */
    CompletableFuture<Boolean> send(String topic, List<Change> commit) {
        Components now = components;
        return now == null
                ? CompletableFuture.completedFuture(false)
                : now.publisher().send(topic, commit);
    }

    /** Sends a commit for which no caller waits. */
    void sendPaced(String topic, List<Change> commit) {
        Components now = components;
        if (now != null) {
            now.publisher().sendPaced(topic, commit);
        }
    }

    Broadcast info(Outbox outbox) {
        Components now = components;
        if (now == null) {
            return new Broadcast("kafka", unreachableSince, outbox.waiting(), join(creationProblem, outbox.problem()));
        }
        String topicProblem = now.kafkaTopics().problem();
        return new Broadcast(
                "kafka",
                now.heartbeat().unreachableSince(),
                Math.max(outbox.waiting(), now.publisher().inFlight()),
                join(
                        now.clientProblem(),
                        Stream.of(
                                        topicProblem,
                                        now.publisher().problem(),
                                        now.feed().problem(),
                                        outbox.problem())
                                .filter(Objects::nonNull)
                                .findFirst()
                                .orElse(null)));
    }

    private static @Nullable String join(@Nullable String first, @Nullable String second) {
        return first == null ? second : second == null ? first : first + "; " + second;
    }

    String clientId() {
        return clients.id();
    }

    @Nullable
    RecordFeed feed() {
        Components now = components;
        return now == null ? null : now.feed();
    }

    @Override
    public boolean isAble() {
        Components now = components;
        return now != null && now.heartbeat().isReachable() && now.publisher().isAble();
    }

    @Override
    public boolean isFull() {
        Components now = components;
        return now != null && now.publisher().isFull();
    }

    @Override
    public boolean brings(String topic) {
        Components now = components;
        return now != null
                && now.heartbeat().isReachable()
                && now.checks().stream().noneMatch(ClientCheck::isFailing)
                && now.feed().brings(topic);
    }

    @Override
    public void broadcast(String topic, List<Change> commit) {
        var unused = send(topic, commit);
    }

    @Override
    public void onForeign(String topic, Version version) {
        disagreements.report(
                Disagreements.Kind.BROADCAST,
                "",
                "Kafka carries version " + version + " of topic '" + Text.quote(topic)
                        + "', which the Redis of this node does not have. Nodes ignore such records, but your consumers"
                        + " receive them. Unless Redis has just lost data, another environment uses the same Kafka"
                        + " topics. Give each environment its own sync.prefix");
    }

    @Override
    public void onBypassed(String topic) {
        disagreements.report(
                Disagreements.Kind.MODE,
                "",
                "A node in Redis mode writes to topic '" + Text.quote(topic)
                        + "' with the prefix of this node. Its commits never reach Kafka, so your consumers miss"
                        + " them. Set sync.mode=kafka on that node, or give it another sync.prefix");
    }

    @Override
    public void close() {
        Components last;
        synchronized (this) {
            closed = true;
            last = components;
        }
        if (last != null) {
            last.close();
        }
    }
}
