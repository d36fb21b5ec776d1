package io.distsync.boot.docs;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.lock.SyncLocks;
import java.time.Duration;
import java.util.Map;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.stereotype.Component;
import org.springframework.transaction.event.TransactionalEventListener;

@Component
class PriceLoader {

    record PricesChanged() {}

    interface PriceTable { // Implement it as a bean that reads your database.
        Map<String, Integer> findAll();
    }

    private final SyncMap<Integer> prices;
    private final SyncLocks locks;
    private final PriceTable table;

    PriceLoader(SyncService service, SyncLocks locks, PriceTable table) {
        this.prices = service.map(Topic.of("prices", Integer.class));
        this.locks = locks;
        this.table = table;
    }

    @EventListener(ContextRefreshedEvent.class)
    public void reload() {
        locks.runWithLock("prices", Duration.ofMinutes(1), grant -> prices.replaceContents(table.findAll()));
    }

    @Async
    @TransactionalEventListener(classes = PricesChanged.class, fallbackExecution = true)
    public void reloadLater() {
        reload();
    }
}
