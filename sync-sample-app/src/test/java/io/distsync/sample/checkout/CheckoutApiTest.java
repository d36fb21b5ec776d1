package io.distsync.sample.checkout;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.Api;
import io.distsync.sample.Api.Response;
import io.distsync.testsupport.postgres.PostgresServer;
import io.distsync.testsupport.tier.ServerTest;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT, properties = "sync.mode=jdbc")
@DirtiesContext
@ServerTest
class CheckoutApiTest {

    private final Api api;

    private Ledger.Snapshot before;

    CheckoutApiTest(@LocalServerPort int port) {
        this.api = new Api(port);
    }

    @DynamicPropertySource
    static void database(DynamicPropertyRegistry properties) {
        String url = PostgresServer.shared().url(PostgresServer.shared().createDatabase());
        properties.add("spring.datasource.url", () -> url);
    }

    @BeforeEach
    void refillTheStock() {
        if (consistentLedger().stock().available() < 10) {
            assertThat(api.post("/api/checkout/deliveries").status()).isEqualTo(200);
        }
        before = consistentLedger();
    }

    @Test
    void orderCommitsRowEventAndStock() {
        String customer = "'); DROP TABLE sample_order; -- <b>咖啡";

        Response response = order("quantity=3&customer=" + URLEncoder.encode(customer, StandardCharsets.UTF_8));

        assertThat(response.status()).isEqualTo(200);
        long id = response.json().at("/id").asLong();
        Ledger.Snapshot after = consistentLedger();
        assertThat(after.rows()).endsWith(new Ledger.Row(id, customer, 3));
        assertThat(after.events()).endsWith(new Ledger.Event(before.totals().orders() + 1, new OrderPlaced(id, 3)));
        assertThat(after.stock().available()).isEqualTo(before.stock().available() - 3);
    }

    @ParameterizedTest
    @CsvSource({"quantity=1&payment=DECLINED, 402", "quantity=1000, 409"})
    void failedOrderLeavesNothing(String query, int status) {
        Response response = order("customer=Ada&" + query);

        assertThat(response.status()).isEqualTo(status);
        assertThat(response.json().at("/outcome").asString()).isEqualTo("not-applied");
        assertThat(consistentLedger()).isEqualTo(before);
    }

    @Test
    void concurrentOrdersSellExactlyTheStockAndReadersSeeWholeOrders() {
        int available = (int) before.stock().available();
        ExecutorService customers = Executors.newFixedThreadPool(8);
        try {
            // Two thirds of the payments succeed, which is more than the stock allows.
            List<CompletableFuture<Integer>> orders = IntStream.range(0, available * 2)
                    .mapToObj(i -> i % 3 == 0 ? Payment.DECLINED : Payment.ACCEPTED)
                    .map(payment -> CompletableFuture.supplyAsync(() -> orderAndRead(payment), customers))
                    .toList();

            assertThat(orders.stream().map(CompletableFuture::join))
                    .isSubsetOf(200, 402, 409)
                    .filteredOn(status -> status == 200)
                    .hasSize(available);
        } finally {
            customers.shutdownNow();
        }
        Ledger.Snapshot after = consistentLedger();
        assertThat(after.stock().available()).isZero();
        assertThat(after.totals().orders()).isEqualTo(before.totals().orders() + available);
    }

    @ParameterizedTest
    @CsvSource({
        "customer=+&quantity=1, customer",
        "customer=a%00b&quantity=1, customer",
        "customer=Ada&quantity=-1, quantity"
    })
    void invalidInputNamesTheField(String query, String field) {
        Response response = order(query);

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().at("/errors/0/field").asString()).isEqualTo(field);
    }

    private int orderAndRead(Payment payment) {
        int status = order("customer=Ada&quantity=1&payment=" + payment).status();
        consistentLedger();
        return status;
    }

    private Response order(String query) {
        return api.post("/api/checkout/orders?" + query);
    }

    /** Reads the ledger and checks that its rows, events and stock agree. */
    private Ledger.Snapshot consistentLedger() {
        Response response = api.get("/api/checkout");
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        Ledger.Snapshot ledger = Api.JSON.treeToValue(response.json().at("/ledger"), Ledger.Snapshot.class);
        assertThat(ledger.events().stream()
                        .mapToLong(Ledger.Event::number)
                        .max()
                        .orElse(0))
                .isEqualTo(ledger.totals().orders());
        assertThat(ledger.stock().delivered() - ledger.stock().available())
                .isEqualTo(ledger.totals().quantity());
        return ledger;
    }
}
