package io.distsync.boot.internal.endpoint;

import java.util.stream.Collectors;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.server.PathContainer;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpRequestDecorator;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** The {@link ServletChangeFilter} for WebFlux. */
public final class ReactiveChangeFilter implements WebFilter {

    private final ChangeRequests requests;

    /** Creates the filter for the write requests of one endpoint. */
    public ReactiveChangeFilter(ChangeRequests requests) {
        this.requests = requests;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        ServerHttpRequest request = exchange.getRequest();
        if (!request.getMethod().equals(HttpMethod.POST) || !requests.paths().test(decodedPath(request))) {
            return chain.filter(exchange);
        }
        ChangeRequestBody body = new ChangeRequestBody(requests.structures());
        return request.getBody().all(buffer -> add(buffer, body)).flatMap(complete -> forward(body, exchange, chain));
    }

    private static String decodedPath(ServerHttpRequest request) {
        return request.getPath().pathWithinApplication().elements().stream()
                .map(element ->
                        element instanceof PathContainer.PathSegment segment ? segment.valueToMatch() : element.value())
                .collect(Collectors.joining());
    }

    private static boolean add(DataBuffer buffer, ChangeRequestBody body) {
        byte[] part = new byte[buffer.readableByteCount()];
        DataBufferUtils.release(buffer.read(part));
        return body.add(part, part.length);
    }

    private static Mono<Void> forward(ChangeRequestBody body, ServerWebExchange exchange, WebFilterChain chain) {
        ServerHttpResponse response = exchange.getResponse();
        byte[] flat;
        try {
            flat = body.flatten();
        } catch (IllegalArgumentException e) {
            response.setStatusCode(HttpStatus.BAD_REQUEST);
            response.getHeaders().setContentType(MediaType.APPLICATION_JSON);
            return response.writeWith(Mono.just(response.bufferFactory().wrap(ChangeRequestBody.rejection(e))));
        }
        ServerHttpRequest request = new ServerHttpRequestDecorator(exchange.getRequest()) {
            @Override
            public Flux<DataBuffer> getBody() {
                return flat.length == 0
                        ? Flux.empty()
                        : Flux.defer(() -> Flux.just(response.bufferFactory().wrap(flat)));
            }
        };
        return chain.filter(exchange.mutate().request(request).build());
    }
}
