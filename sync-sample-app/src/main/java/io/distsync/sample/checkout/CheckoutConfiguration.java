package io.distsync.sample.checkout;

import io.distsync.SyncService;
import io.distsync.event.EventStore;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.util.unit.DataSize;

/** Defines the beans that need the database. Spring Boot creates their table from {@code schema.sql}. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(name = "sync.mode", havingValue = "jdbc")
@Import({Checkout.class, Ledger.class})
class CheckoutConfiguration {

    @Bean
    EventStore<OrderPlaced> checkoutEvents(SyncService service) {
        return EventStore.builder(service, "checkout", OrderPlaced.TYPES)
                .maxBytes(DataSize.ofMegabytes(16).toBytes())
                .build();
    }
}
