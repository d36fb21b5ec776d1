package com.example.shelf;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncModeProvider;
import io.distsync.boot.autoconfigure.SyncProperties;
import java.util.function.Function;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/** A mode of another module, whose stores are named shelves in this JVM. */
class ShelfModeProvider implements SyncModeProvider {

    @Override
    public String name() {
        return "book-shelf";
    }

    @Override
    public Class<?> configuration() {
        return ShelfConfiguration.class;
    }

    @Override
    public String describeStore(ApplicationContext context) {
        return "on the shelf " + context.getBean(ShelfProperties.class).name();
    }

    @Override
    public <R> R read(ConfigurableEnvironment environment, String topic, Function<SyncBackend, R> reader) {
        Binder binder = Binder.get(environment);
        try (SyncBackend backend = new ShelfBackend(
                binder.bindOrCreate("sync.book-shelf", ShelfProperties.class),
                binder.bindOrCreate("sync", SyncProperties.class))) {
            return reader.apply(backend);
        }
    }
}
