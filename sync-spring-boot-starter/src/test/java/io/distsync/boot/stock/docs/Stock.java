package io.distsync.boot.stock.docs;

import io.distsync.SyncMap;
import io.distsync.SyncTopic;
import io.distsync.boot.SyncListener;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Service;

@Service
class Stock {

    @SyncTopic("stock")
    record Item(int count) {}

    private final SyncMap<Item> items;

    Stock(SyncMap<Item> items) {
        this.items = items;
    }

    void add(String sku, int count) {
        items.asMap().merge(sku, new Item(count), (a, b) -> new Item(a.count() + b.count()));
    }

    @SyncListener
    void changed(String sku, @Nullable Item item) {
        System.out.println(sku + ": " + (item == null ? "removed" : item));
    }
}
