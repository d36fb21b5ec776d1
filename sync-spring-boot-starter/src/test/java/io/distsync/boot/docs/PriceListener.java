package io.distsync.boot.docs;

import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.boot.docs.KafkaListenerExampleTest.Price;
import io.distsync.boot.docs.KafkaListenerExampleTest.PriceIndex;
import io.distsync.boot.kafka.LatestStates;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.springframework.kafka.annotation.KafkaListener;

class PriceListener {

    private final LatestStates<Price> prices;

    PriceListener(SyncService sync, PriceIndex index) {
        prices = LatestStates.of(sync.map(Topic.of("prices", Price.class)), index::update);
    }

    @KafkaListener(topics = "stream_prices", groupId = "search", properties = "auto.offset.reset=earliest")
    void on(ConsumerRecord<?, ?> record) {
        prices.accept(record);
    }
}
