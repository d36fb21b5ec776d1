package io.distsync.boot.internal.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The {@link ServletDownloads} for WebFlux. The backup runs on a thread that may block, at the pace of the client. */
@EndpointWebExtension(endpoint = SyncBackupEndpoint.class)
public final class ReactiveDownloads {

    /** A client that has stopped reading would otherwise keep the snapshot of the store for ever. */
    private static final Duration MAX_STALL = Duration.ofMinutes(5);

    private final SyncBackupEndpoint endpoint;

    public ReactiveDownloads(SyncBackupEndpoint endpoint) {
        this.endpoint = endpoint;
    }

    /** Never completes if a {@link Sender} takes the request, because Actuator would then commit the response. */
    @WriteOperation
    Mono<WebEndpointResponse<Object>> download(
            SecurityContext security,
            @Nullable String actor,
            @Nullable String reason,
            @Nullable Boolean allowReadOnly) {
        return Mono.deferContextual(context -> {
            if (!context.hasKey(Handover.class)) {
                return Mono.just(new WebEndpointResponse<>(HttpStatus.NOT_IMPLEMENTED.value()));
            }
            context.get(Handover.class)
                    .accepted()
                    .complete(new Download(endpoint, security, actor, reason, allowReadOnly));
            return Mono.never();
        });
    }

    private record Handover(CompletableFuture<Download> accepted) {}

    /** Writes the response of an accepted request. */
    static final class Sender implements WebFilter {

        @Override
        public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
            if (!exchange.getRequest().getMethod().equals(HttpMethod.POST)) {
                return chain.filter(exchange);
            }
            Handover handover = new Handover(new CompletableFuture<>());
            Mono<Download> handled = chain.filter(exchange)
                    .contextWrite(context -> context.put(Handover.class, handover))
                    .cast(Download.class);
            return Mono.firstWithSignal(Mono.fromFuture(handover.accepted()), handled)
                    .flatMap(download -> send(download, exchange.getResponse()));
        }

        /** The response is committed with its first buffer, so the status and the headers can follow the subscription. */
        private static Mono<Void> send(Download download, ServerHttpResponse response) {
            Download.Head head = (status, headers) -> {
                response.setRawStatusCode(status);
                headers.forEach(response.getHeaders()::set);
            };
            return response.writeWith(Flux.from(DataBufferUtils.outputStreamPublisher(
                            body -> write(download, body, head),
                            response.bufferFactory(),
                            task -> Schedulers.boundedElastic().schedule(task),
                            Download.BUFFER_BYTES))
                    .timeout(MAX_STALL));
        }

        private static void write(Download download, OutputStream body, Download.Head head) {
            try {
                download.send(body, head);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
