package io.distsync.boot.docs;

import static io.distsync.testsupport.wait.Waits.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.SyncService;
import io.distsync.SyncTopic;
import io.distsync.Versioned;
import io.distsync.boot.SyncFlux;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.docs.StreamExamplesTest.Example.Sale;
import io.distsync.boot.docs.StreamExamplesTest.Example.SalesConfiguration;
import io.distsync.boot.docs.StreamExamplesTest.Example.Till;
import io.distsync.event.EventStore;
import io.distsync.event.EventTypes;
import io.distsync.event.Expected;
import io.distsync.event.RecordedEvent;
import io.distsync.version.Version;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.stereotype.Service;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The examples of docs/recipes/streams.md. */
class StreamExamplesTest {

    @AutoClose
    private final ExampleNodes nodes = new ExampleNodes();

    /** In an interface, the classes of the page need no modifier. */
    interface Example {

        record Sale(String item, long cents) {}

        @Configuration
        class SalesConfiguration {

            @Bean
            EventStore<Sale> saleEvents(SyncService sync) {
                return EventStore.open(sync, "sales", EventTypes.of(Sale.class).with("sale", Sale.class));
            }
        }

        @Service
        record Till(EventStore<Sale> store) {

            void sell(String order, Sale sale) {
                store.append(order, Expected.any(), List.of(sale));
            }

            Flux<Long> revenue() {
                Flux<RecordedEvent<Sale>> events = SyncFlux.events(store, Version.ABSENT);
                Flux<Sale> sales = events.map(RecordedEvent::data);
                return sales.map(Sale::cents).scan(Long::sum);
            }
        }
    }

    @SyncTopic("campaign")
    record Campaign(String name) {}

    private final SyncService service = nodes.node();
    private final EventStore<Sale> store =
            EventStore.open(service, "sales", EventTypes.of(Sale.class).with("sale", Sale.class));

    private final EventStore<Sale> elsewhere =
            EventStore.open(nodes.node(), "sales", EventTypes.of(Sale.class).with("sale", Sale.class));

    Flux<RecordedEvent<Sale>> events = SyncFlux.events(store, Version.ABSENT);
    Flux<Sale> sales = events.map(RecordedEvent::data);

    @BeforeEach
    void appendFourSales() {
        elsewhere.append("order-1", Expected.any(), List.of(new Sale("tea", 100), new Sale("coffee", 200)));
        elsewhere.append("order-2", Expected.any(), List.of(new Sale("tea", 300), new Sale("tea", 700)));
        events = events.take(4); // Completion closes the last window, so no test waits for a timer.
        sales = sales.take(4);
    }

    @AfterEach
    void close() {
        store.close();
        elsewhere.close();
    }

    @Test
    void timeWindow() {
        Flux<Long> perSecond = sales.window(Duration.ofSeconds(1)).flatMapSequential(Flux::count);

        assertThat(perSecond.reduce(Long::sum).block(BOUND)).isEqualTo(4);
    }

    @Test
    void recordedTimeWindow() {
        Flux<Long> perMinute = events.windowUntilChanged(event -> event.time().truncatedTo(ChronoUnit.MINUTES))
                .concatMap(Flux::count);

        assertThat(perMinute.reduce(Long::sum).block(BOUND)).isEqualTo(4);
    }

    @Test
    void countWindow() {
        Flux<Long> perPair = sales.map(Sale::cents).window(2).concatMap(pair -> pair.reduce(Long::sum));

        assertThat(all(perPair)).containsExactly(300L, 1_000L);
    }

    @Test
    void slidingWindow() {
        Flux<Long> movingAverage = sales.buffer(3, 1)
                .filter(last -> last.size() == 3)
                .map(last -> last.stream().mapToLong(Sale::cents).sum() / 3);

        assertThat(all(movingAverage)).containsExactly(200L, 400L);
    }

    @Test
    void tillEmitsTheRunningTotalOfAllNodes() {
        nodes.contexts()
                .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class))
                .withUserConfiguration(SalesConfiguration.class, Till.class)
                .run(context -> {
                    Till till = context.getBean(Till.class);
                    till.sell("order-3", new Sale("tea", 1));

                    assertThat(all(till.revenue().take(5))).containsExactly(100L, 300L, 600L, 1_300L, 1_301L);
                });
    }

    @Test
    void totalByKey() {
        int maxItems = 1_000;
        Flux<Map.Entry<String, Long>> revenueByItem = sales.groupBy(Sale::item, Sale::cents)
                .flatMap(item -> item.scan(Long::sum).map(total -> Map.entry(item.key(), total)), maxItems);

        assertThat(revenueByItem
                        .collectMap(Map.Entry::getKey, Map.Entry::getValue)
                        .block(BOUND))
                .isEqualTo(Map.of("tea", 1_100L, "coffee", 200L));
    }

    @Test
    void joinWithState() {
        nodes.node().send(Campaign.class, new Campaign("summer"));
        try (DistributedSync<Campaign> campaign = service.sync(Campaign.class)) {
            Flux<Long> revenue = sales.map(Sale::cents).scan(Long::sum);

            Flux<Campaign> campaigns = SyncFlux.states(campaign).map(Versioned::value);
            Flux<String> headlines =
                    Flux.combineLatest(campaigns, revenue, (latest, total) -> latest.name() + ": " + total);

            assertThat(headlines.hasElement("summer: 1300").block(BOUND)).isTrue();
        }
    }

    @Test
    void joinOfTwoStreams() {
        Flux<RecordedEvent<Sale>> teas =
                events.filter(event -> event.data().item().equals("tea"));
        Flux<RecordedEvent<Sale>> coffees =
                events.filter(event -> event.data().item().equals("coffee"));
        Mono<Long> window = Mono.delay(Duration.ofMinutes(5));
        Flux<String> ordersWithBoth = teas.join(coffees, tea -> window, coffee -> window, Map::entry)
                .filter(pair -> pair.getKey().stream().equals(pair.getValue().stream()))
                .map(pair -> pair.getKey().stream());

        assertThat(all(ordersWithBoth)).containsExactly("order-1");
    }

    @Test
    void backPressure() {
        Version saved = store.position();
        List<Sale> later = LongStream.range(0, 250)
                .mapToObj(cents -> new Sale("tea", cents))
                .toList();
        elsewhere.append("order-3", Expected.any(), later);

        Flux<Sale> exported = SyncFlux.events(store, saved)
                .limitRate(100)
                .concatMap(event -> Mono.fromCallable(() -> export(event)).subscribeOn(Schedulers.boundedElastic()));

        assertThat(all(exported.take(later.size()))).isEqualTo(later);
    }

    private static Sale export(RecordedEvent<Sale> event) {
        return event.data();
    }

    private static <T> List<T> all(Flux<T> flux) {
        return flux.collectList().blockOptional(BOUND).orElseThrow();
    }
}
