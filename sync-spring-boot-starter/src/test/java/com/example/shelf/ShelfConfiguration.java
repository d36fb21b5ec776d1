package com.example.shelf;

import io.distsync.boot.autoconfigure.StatusSection;
import io.distsync.boot.autoconfigure.SyncProperties;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.Map;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;

@EnableConfigurationProperties(ShelfProperties.class)
class ShelfConfiguration {

    @Bean
    ShelfBackend syncBackend(ShelfProperties shelf, SyncProperties sync) {
        return new ShelfBackend(shelf, sync);
    }

    @Bean
    StatusSection shelfSection(ShelfProperties shelf) {
        return new StatusSection() {
            @Override
            public String name() {
                return "shelf";
            }

            @Override
            public Object describe(int limit) {
                return shelf;
            }

            @Override
            public Report health() {
                return new Report(Level.UP, Map.of("name", shelf.name()));
            }
        };
    }

    @Bean
    MeterBinder shelfMeters(ShelfProperties shelf) {
        return registry -> ShelfMeter.SHELVES
                .gauge(ShelfBackend.SHELVES, Map::size)
                .tag("shelf", shelf.name())
                .register(registry);
    }
}
