package io.distsync.soak;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A JavaBean with collections and nested beans. Like many such classes, it does not override {@code equals}. */
final class Basket {

    private static final int PRODUCTS = 3;
    private static final int RECENT_ORDERS = 4;
    private static final String SPOILED = "spoiled";

    private List<String> orders = new ArrayList<>();
    private Map<String, Line> lines = new LinkedHashMap<>();

    public List<String> getOrders() {
        return orders;
    }

    public void setOrders(List<String> orders) {
        this.orders = orders;
    }

    public Map<String, Line> getLines() {
        return lines;
    }

    public void setLines(Map<String, Line> lines) {
        this.lines = lines;
    }

    /** Adds one item in place, and returns this basket. Its stored size stays bounded. */
    Basket add(String order) {
        lines.computeIfAbsent("product-" + items() % PRODUCTS, product -> new Line()).quantity++;
        orders.add(order);
        if (orders.size() > RECENT_ORDERS) {
            orders.remove(0);
        }
        return this;
    }

    long items() {
        return lines.values().stream().mapToLong(Line::getQuantity).sum();
    }

    /** Marks each mutable part, so that even a shallow copy shows the change. */
    void spoil() {
        orders.add(SPOILED);
        lines.put(SPOILED, new Line());
        lines.values().forEach(line -> line.setQuantity(-1));
    }

    boolean isSpoiled() {
        return orders.contains(SPOILED) || lines.values().stream().anyMatch(line -> line.quantity < 0);
    }

    /** Returns the content of all fields. */
    @Override
    public String toString() {
        return orders + " " + new TreeMap<>(lines);
    }

    /** The items of one product. */
    static final class Line {

        private long quantity;

        public long getQuantity() {
            return quantity;
        }

        public void setQuantity(long quantity) {
            this.quantity = quantity;
        }

        @Override
        public String toString() {
            return Long.toString(quantity);
        }
    }
}
