package io.distsync.boot.docs;

import io.distsync.DistributedSync;
import io.distsync.SyncTopic;
import org.springframework.stereotype.Service;
import org.springframework.transaction.event.TransactionalEventListener;

@Service
class SalesFigures {

    record OrderPlaced(int items) {}

    @SyncTopic("sales")
    record Sales(long items) {

        Sales() {
            this(0);
        }
    }

    private final DistributedSync<Sales> sales;

    SalesFigures(DistributedSync<Sales> sales) {
        this.sales = sales;
    }

    @TransactionalEventListener
    void count(OrderPlaced order) {
        sales.update(current -> new Sales(current.items() + order.items()));
    }

    long itemsSold() {
        return sales.get().items();
    }
}
