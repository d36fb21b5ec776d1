package io.distsync.boot.internal.config.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.boot.internal.endpoint.ChangeRequestBody;
import io.distsync.boot.internal.endpoint.ChangeRequests;
import io.distsync.boot.internal.endpoint.ReactiveChangeFilter;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpStatus;
import org.springframework.mock.http.server.reactive.MockServerHttpRequest;
import org.springframework.mock.web.server.MockServerWebExchange;
import reactor.core.publisher.Mono;

class ReactiveChangeFilterTest {

    private final ReactiveChangeFilter filter =
            new ReactiveChangeFilter(new ChangeRequests(path -> path.startsWith("/syncconfig/"), ChangeFields::toText));

    @Test
    void structuredFieldsBecomeText() {
        assertThat(forwarded("/syncconfig/default", "{\"set\": {\"a\": [1.10]}, \"remove\": [\"b\", \"c\"]}"))
                .isEqualTo("{\"set\": \"{\\\"a\\\": [1.10]}\", \"remove\": \"b\\nc\"}");
    }

    @Test
    void otherRequestsAndMalformedJsonPassUnchanged() {
        assertThat(forwarded("/orders", "{\"set\": {}}")).isEqualTo("{\"set\": {}}");
        assertThat(forwarded("/syncconfig/default", "{\"set\": {")).isEqualTo("{\"set\": {");
    }

    @Test
    void invalidRequestsAreRejected() {
        assertThat(rejection("x".repeat(ChangeRequestBody.MAX_BYTES + 1))).contains("at most 4194304 bytes");
        assertThat(rejection("{\"set\": \"a=1\", \"set\": \"b=1\"}")).contains("'set' occurs twice");
        assertThat(rejection("{\"remove\": [\"a\", {}]}")).contains("'remove' has the wrong type");
        assertThat(rejection("{\"set\": {\"a\": " + "[".repeat(10_000))).contains("nesting depth");
    }

    private String forwarded(String path, String body) {
        StringBuilder received = new StringBuilder();
        filter.filter(
                        post(path, body),
                        exchange -> exchange.getRequest()
                                .getBody()
                                .doOnNext(buffer -> received.append(buffer.toString(StandardCharsets.UTF_8)))
                                .then())
                .block();
        return received.toString();
    }

    private String rejection(String body) {
        MockServerWebExchange exchange = post("/syncconfig/default", body);
        filter.filter(exchange, forwarded -> Mono.error(new AssertionError("the request was forwarded")))
                .block();
        assertThat(exchange.getResponse().getStatusCode()).isEqualTo(HttpStatus.BAD_REQUEST);
        return Objects.requireNonNull(exchange.getResponse().getBodyAsString().block());
    }

    private static MockServerWebExchange post(String path, String body) {
        return MockServerWebExchange.from(MockServerHttpRequest.post(path).body(body));
    }
}
