package io.distsync.boot.stock.docs;

import io.distsync.SyncMap;
import io.distsync.SyncTopic;
import io.distsync.boot.SyncListener;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Service;

@Service
class Stock {

    @SyncTopic("stock")
    record Item(int count) {

        Item plus(Item other) {
            return new Item(count + other.count);
        }
    }

    private final SyncMap<Item> items;

    Stock(SyncMap<Item> items) {
        this.items = items;
    }

    void add(String sku, int count) {
        items.asMap().merge(sku, new Item(count), Item::plus);
    }

    void move(String from, String to, int count) {
        items.updateAll(List.of(from, to), both -> {
            both.merge(from, new Item(-count), Item::plus);
            both.merge(to, new Item(count), Item::plus);
        });
    }

    @SyncListener
    void changed(String sku, @Nullable Item item) {
        System.out.println(sku + ": " + (item == null ? "removed" : item));
    }
}
