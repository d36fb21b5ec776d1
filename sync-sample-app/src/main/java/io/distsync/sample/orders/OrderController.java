package io.distsync.sample.orders;

import io.distsync.event.Aggregates;
import io.distsync.event.EventStore;
import io.distsync.event.MapReadModel;
import io.distsync.event.Projection;
import io.distsync.event.ProjectionStatus;
import io.distsync.event.RecordedEvent;
import io.distsync.sample.InvalidInputException;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** The HTTP API for orders and sales. A request with a {@code commandId} is safe to repeat. */
@RestController
@RequestMapping("/api")
final class OrderController {

    private static final List<String> ITEMS = List.of("coffee", "tea");
    private static final Pattern ID = Pattern.compile("[\\w-]{1,64}");
    private static final int MAX_HISTORY = 10;

    private final EventStore<OrderEvent> events;
    private final Aggregates<Order, OrderCommand, OrderEvent> orders;
    private final MapReadModel<OrderEvent, Sales> sales;
    private final Projection projection;

    OrderController(
            EventStore<OrderEvent> events,
            Aggregates<Order, OrderCommand, OrderEvent> orders,
            MapReadModel<OrderEvent, Sales> sales,
            Projection projection) {
        this.events = events;
        this.orders = orders;
        this.sales = sales;
        this.projection = projection;
    }

    @PostMapping("/orders/{id}/place")
    Order place(@PathVariable String id, @RequestParam String item, @RequestParam @Nullable String commandId) {
        if (!ITEMS.contains(item)) {
            throw new InvalidInputException("item", "'item' must be one of " + ITEMS + ".");
        }
        return handle(id, commandId, new OrderCommand.Place(item));
    }

    @PostMapping("/orders/{id}/ship")
    Order ship(@PathVariable String id, @RequestParam @Nullable String commandId) {
        return handle(id, commandId, new OrderCommand.Ship());
    }

    @PostMapping("/orders/{id}/cancel")
    Order cancel(@PathVariable String id, @RequestParam @Nullable String commandId) {
        return handle(id, commandId, new OrderCommand.Cancel());
    }

    @GetMapping("/orders/{id}/events")
    List<String> history(@PathVariable String id) {
        return events.read(checkId("id", id), 0, MAX_HISTORY).stream()
                .map(RecordedEvent::type)
                .toList();
    }

    @GetMapping("/sales")
    SalesView sales() {
        return new SalesView(projection.status(), sales.list("", null, ITEMS.size()));
    }

    @PostMapping("/sales/replay")
    @ResponseStatus(HttpStatus.ACCEPTED)
    void replay() {
        projection.rebuild();
    }

    @ExceptionHandler
    ProblemDetail refused(Order.RefusedException e) {
        ProblemDetail problem = ProblemDetail.forStatusAndDetail(HttpStatus.CONFLICT, e.getMessage());
        problem.setProperty("outcome", "not-applied");
        return problem;
    }

    private Order handle(String id, @Nullable String commandId, OrderCommand command) {
        String stream = checkId("id", id);
        var result = commandId == null
                ? orders.handle(stream, command)
                : orders.handle(stream, checkId("commandId", commandId), command);
        return result.aggregate().state();
    }

    private static String checkId(String field, String id) {
        if (!ID.matcher(id).matches()) {
            throw new InvalidInputException(
                    field, "'" + field + "' must have 1 to 64 characters from A-Z a-z 0-9 _ -.");
        }
        return id;
    }

    /** The status of the projection, and its rows by item. */
    record SalesView(ProjectionStatus projection, Map<String, Sales> items) {}
}
