package io.distsync.benchmarks.event;

import io.distsync.SyncService;
import io.distsync.benchmarks.runner.Checks;
import io.distsync.benchmarks.runner.Fixture;
import io.distsync.benchmarks.runner.Trial;
import io.distsync.benchmarks.state.KafkaStore;
import io.distsync.election.SyncElections;
import io.distsync.event.AppendResult;
import io.distsync.event.EventHandler;
import io.distsync.event.EventHandlerOptions;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.event.RecordedEvent;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/** Sends a backlog of events with distinct streams to Kafka, through a producer with Kafka's default settings. */
public final class KafkaOutbox implements Trial {

    private static final String TOPIC = "orders";
    private static final int EVENTS = 5_000;
    private static final int IN_FLIGHT = 100;

    private final EventStore<ItemAdded> events;
    private final SyncElections elections;
    private final Producer<String, String> producer;
    private final Consumer<KafkaOutbox> sender;
    private final AtomicLong acknowledged = new AtomicLong();
    private int passes;

    private KafkaOutbox(Fixture fixture, SyncService service, Consumer<KafkaOutbox> sender) {
        this.sender = sender;
        String broker = KafkaStore.broker(fixture);
        KafkaStore.createTopic(broker, TOPIC);
        producer = fixture.own(new KafkaProducer<>(
                Map.of("bootstrap.servers", broker), new StringSerializer(), new StringSerializer()));
        elections = fixture.own(SyncElections.using(service));
        events = ServiceJournal.open(fixture, service).store();
        List<CompletableFuture<AppendResult>> appends = IntStream.range(0, EVENTS)
                .mapToObj(i -> events.appendAsync("order-" + i, Expected.absent(), List.of(ItemAdded.SAMPLE)))
                .toList();
        appends.forEach(CompletableFuture::join);
    }

    /** Starts a new event handler for each pass. */
    public static Trial byHandler(Fixture fixture, SyncService service) {
        return new KafkaOutbox(fixture, service, KafkaOutbox::sendByHandler);
    }

    /** Reads pages, and awaits the sends of each page together. This loop has no election and stores no checkpoint. */
    public static Trial byPages(Fixture fixture, SyncService service) {
        return new KafkaOutbox(fixture, service, KafkaOutbox::sendPages);
    }

    private void sendByHandler() {
        EventHandlerOptions options = EventHandlerOptions.fromBeginning().withConcurrency(IN_FLIGHT);
        try (EventHandler handler = events.asyncHandler("outbox-" + passes, options, (event, token) -> send(event))) {
            handler.start(elections).whenProcessed(events.position()).join();
        }
    }

    private void sendPages() {
        List<RecordedEvent<ItemAdded>> page = events.readAll(Version.ABSENT, IN_FLIGHT);
        while (!page.isEmpty()) {
            page.stream().map(this::send).toList().forEach(CompletableFuture::join);
            page = events.readAll(page.get(page.size() - 1).position(), IN_FLIGHT);
        }
    }

    private CompletableFuture<Void> send(RecordedEvent<ItemAdded> event) {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        var unused = producer.send(new ProducerRecord<>(TOPIC, event.stream(), event.id()), (metadata, failure) -> {
            if (failure == null) {
                acknowledged.incrementAndGet();
                sent.complete(null);
            } else {
                sent.completeExceptionally(failure);
            }
        });
        return sent;
    }

    /** Sends the whole backlog once, however long the turn is. */
    @Override
    public double run(Duration turn) {
        long start = System.nanoTime();
        sender.accept(this);
        passes++;
        return EVENTS * 1e9 / (System.nanoTime() - start);
    }

    @Override
    public void verify() {
        Checks.requireEqual("number of acknowledged records", acknowledged.get(), (long) passes * EVENTS);
    }
}
