package io.distsync.sample.checkout;

import io.distsync.sample.InvalidInputException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.dao.ConcurrencyFailureException;
import org.springframework.dao.DataAccessException;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.transaction.CannotCreateTransactionException;
import org.springframework.transaction.TransactionException;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** The HTTP API for orders in a database transaction. The other modes have no ledger and refuse all changes. */
@RestController
@RequestMapping("/api/checkout")
final class CheckoutController {

    private static final Logger log = LoggerFactory.getLogger(CheckoutController.class);

    /** PostgreSQL cannot store the control character NUL in a text column. */
    private static final Pattern CUSTOMER = Pattern.compile("\\P{Cc}{1,40}");

    private static final int MAX_QUANTITY = 1_000_000;

    /** The ledger, or {@code null} in the other modes. */
    record CheckoutView(Ledger.@Nullable Snapshot ledger) {}

    record Receipt(long id) {}

    private final @Nullable Checkout checkout;
    private final @Nullable Ledger ledger;

    CheckoutController(ObjectProvider<Checkout> checkout, ObjectProvider<Ledger> ledger) {
        this.checkout = checkout.getIfAvailable();
        this.ledger = ledger.getIfAvailable();
    }

    @GetMapping
    CheckoutView view() {
        return new CheckoutView(ledger == null ? null : ledger.read());
    }

    @PostMapping("/orders")
    Receipt place(
            @RequestParam String customer,
            @RequestParam int quantity,
            @RequestParam(defaultValue = "ACCEPTED") Payment payment) {
        if (customer.isBlank() || !CUSTOMER.matcher(customer).matches()) {
            throw new InvalidInputException(
                    "customer", "'customer' must be a name of 1 to 40 characters, without control characters.");
        }
        InvalidInputException.inRange("quantity", quantity, 1, MAX_QUANTITY);
        return new Receipt(requireCheckout().place(customer, quantity, payment));
    }

    @PostMapping("/deliveries")
    Stock deliver() {
        return requireCheckout().deliver();
    }

    @ExceptionHandler
    ProblemDetail outOfStock(Stock.OutOfStockException e) {
        return problem(HttpStatus.CONFLICT, "Rolled back. " + e.getMessage(), "not-applied");
    }

    @ExceptionHandler
    ProblemDetail declined(Payment.DeclinedException e) {
        return problem(HttpStatus.PAYMENT_REQUIRED, "Rolled back. " + e.getMessage(), "not-applied");
    }

    @ExceptionHandler({CannotCreateTransactionException.class, ConcurrencyFailureException.class})
    ProblemDetail unavailable(RuntimeException e) {
        log.warn("A transaction was not applied: {}", e.toString());
        return problem(HttpStatus.SERVICE_UNAVAILABLE, "The database is busy or unavailable.", "not-applied");
    }

    /** The connection may have failed during the commit. */
    @ExceptionHandler({DataAccessException.class, TransactionException.class})
    ProblemDetail failed(RuntimeException e) {
        log.warn("A transaction has an unknown outcome: {}", e.toString());
        return problem(
                HttpStatus.GATEWAY_TIMEOUT, "The database failed; read the orders before you try again.", "unknown");
    }

    private Checkout requireCheckout() {
        if (checkout == null) {
            throw new ResponseStatusException(HttpStatus.NOT_FOUND, "The checkout needs sync.mode=jdbc.");
        }
        return checkout;
    }

    private static ProblemDetail problem(HttpStatus status, String detail, String outcome) {
        ProblemDetail problem = ProblemDetail.forStatusAndDetail(status, detail);
        problem.setProperty("outcome", outcome);
        return problem;
    }
}
