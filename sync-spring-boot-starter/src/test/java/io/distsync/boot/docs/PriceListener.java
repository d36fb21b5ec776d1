package io.distsync.boot.docs;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.Versioned;
import io.distsync.boot.kafka.LatestStates;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.stereotype.Component;

@Component
class PriceListener {

    record Price(int cents) {}

    private static final Logger log = LoggerFactory.getLogger(PriceListener.class);

    private final LatestStates<Price> latest;

    PriceListener(SyncService service) {
        latest = LatestStates.of(service.map(Topic.of("prices", Price.class)), this::handle);
    }

    @KafkaListener(topics = "shop_x3A_stream_prices", groupId = "search", properties = "auto.offset.reset=earliest")
    void on(ConsumerRecord<?, ?> record) {
        latest.accept(record);
    }

    void handle(String product, Versioned<Price> state) {
        if (state.present()) {
            log.info("{} costs {} cents", product, state.value().cents());
        } else {
            log.info("{} was deleted or has expired", product);
        }
    }
}
