package io.distsync.sample.orders;

/** A row of the read model: the number of orders for one item, by status. */
record Sales(long open, long shipped, long cancelled) {

    static final Sales NONE = new Sales(0, 0, 0);

    Sales after(OrderEvent event) {
        if (event instanceof OrderEvent.Placed) {
            return new Sales(open + 1, shipped, cancelled);
        }
        return event instanceof OrderEvent.Shipped
                ? new Sales(open - 1, shipped + 1, cancelled)
                : new Sales(open - 1, shipped, cancelled + 1);
    }
}
