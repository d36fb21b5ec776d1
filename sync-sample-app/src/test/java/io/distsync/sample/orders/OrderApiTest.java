package io.distsync.sample.orders;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.sample.Api;
import io.distsync.testsupport.tier.ServerTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.boot.test.web.server.LocalServerPort;

@SpringBootTest(webEnvironment = WebEnvironment.RANDOM_PORT, properties = "sample.node=tester")
@ServerTest
class OrderApiTest {

    private final Api api;

    OrderApiTest(@LocalServerPort int port) {
        this.api = new Api(port);
    }

    @Test
    void repeatedCommandAppendsOnce() {
        String place = "/api/orders/repeated/place?item=coffee&commandId=";

        assertThat(api.post(place + "first").status()).isEqualTo(200);
        assertThat(api.post(place + "first").status()).isEqualTo(200);
        assertThat(api.post(place + "second").status()).isEqualTo(409);
        assertThat(api.get("/api/orders/repeated/events").text()).isEqualTo("[\"placed\"]");
    }

    @Test
    void unknownOrderCannotBeShipped() {
        Api.Response response = api.post("/api/orders/missing/ship");

        assertThat(response.status()).isEqualTo(409);
        assertThat(response.json().at("/outcome").asString()).isEqualTo("not-applied");
        assertThat(api.get("/api/orders/missing/events").json()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"a/place?item=milk, item", "a%20b/ship, id", "a/cancel?commandId=, commandId"})
    void invalidInputNamesTheField(String path, String field) {
        Api.Response response = api.post("/api/orders/" + path);

        assertThat(response.status()).isEqualTo(400);
        assertThat(response.json().at("/errors/0/field").asString()).isEqualTo(field);
    }
}
