package com.example.shelf;

import io.distsync.logging.DocumentedLogEvent;
import org.slf4j.event.Level;

enum ShelfLogEvent implements DocumentedLogEvent {
    OPENED;

    @Override
    public Definition definition() {
        return new Definition("sync.shelf.opened", Level.WARN, "a backend uses the shelf");
    }
}
