package io.distsync.boot.web;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.ResolvableType;
import org.springframework.http.MediaType;
import org.springframework.http.ReactiveHttpOutputMessage;
import org.springframework.http.codec.HttpMessageWriter;
import org.springframework.http.server.reactive.AbstractServerHttpResponse;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.http.server.reactive.ServerHttpResponseDecorator;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Mono;
import reactor.core.publisher.Sinks;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;
import tools.jackson.databind.json.JsonMapper;

/** Sends the {@link SyncStream} that a controller or a handler function of WebFlux returns as a body. */
final class ReactiveStreams implements HttpMessageWriter<SyncStream<?>> {

    /** The time that a browser has to take the last bytes of a stream that has ended. */
    private static final Duration LAST_WRITE = Duration.ofSeconds(1);

    /** The time that the filters have to pass the first bytes on. */
    private static final Duration FIRST_WRITE = Duration.ofSeconds(5);

    /** The time that the server has to end a response after a failed write. Tomcat fails if another thread does so at the same time. */
    private static final Duration FAILED_WRITE = LAST_WRITE.dividedBy(2);

    private final OpenStreams streams;
    private final Supplier<List<HttpMessageWriter<?>>> writers;
    private final Supplier<JsonMapper> mapper;

    ReactiveStreams(OpenStreams streams, Supplier<List<HttpMessageWriter<?>>> writers, Supplier<JsonMapper> mapper) {
        this.streams = streams;
        this.writers = writers;
        this.mapper = mapper;
    }

    @Override
    public List<MediaType> getWritableMediaTypes() {
        return List.of(MediaType.TEXT_EVENT_STREAM);
    }

    @Override
    public List<MediaType> getWritableMediaTypes(ResolvableType type) {
        return canWrite(type, null) ? getWritableMediaTypes() : List.of();
    }

    /** Accepts any media type, because a stream has no other form. */
    @Override
    public boolean canWrite(ResolvableType type, @Nullable MediaType mediaType) {
        return type.toClass() == SyncStream.class;
    }

    @Override
    public Mono<Void> write(
            Publisher<? extends SyncStream<?>> body,
            ResolvableType type,
            @Nullable MediaType mediaType,
            ReactiveHttpOutputMessage message,
            Map<String, Object> hints) {
        return write(body, new ReactiveJson.Call(type, type, null, (ServerHttpResponse) message, hints));
    }

    @Override
    public Mono<Void> write(
            Publisher<? extends SyncStream<?>> body,
            ResolvableType actualType,
            ResolvableType elementType,
            @Nullable MediaType mediaType,
            ServerHttpRequest request,
            ServerHttpResponse response,
            Map<String, Object> hints) {
        return write(body, new ReactiveJson.Call(actualType, elementType, request, response, hints));
    }

    private Mono<Void> write(Publisher<? extends SyncStream<?>> body, ReactiveJson.Call call) {
        ServerHttpResponse response = call.response();
        return Flux.from(body).singleOrEmpty().flatMap(source -> {
            OpenStreams.HEADERS.forEach(response.getHeaders()::set);
            Sinks.Empty<Void> begun = Sinks.empty();
            Sinks.Empty<Void> ended = Sinks.empty();
            Flux<byte[]> pieces = Flux.<byte[]>create(
                            sink -> start(open(source, call, sink.contextView()), sink, ended))
                    .doOnNext(piece -> begun.tryEmitEmpty());
            return Mono.firstWithSignal(
                    response.writeAndFlushWith(pieces.map(
                                    piece -> Mono.just(response.bufferFactory().wrap(piece))))
                            .onErrorResume(
                                    IOException.class,
                                    lost -> Mono.delay(FAILED_WRITE).then(Mono.error(lost))),
                    begun.asMono().then(Mono.delay(FIRST_WRITE)).then(Mono.defer(() -> failUnlessCommitted(response))),
                    ended.asMono().then(Mono.delay(LAST_WRITE)).then(Mono.fromRunnable(() -> disconnect(response))));
        });
    }

    private OpenStreams.Stream open(SyncStream<?> source, ReactiveJson.Call call, ContextView context) {
        ServerHttpRequest request = call.request();
        return streams.open(
                source,
                request == null ? null : request.getHeaders().getFirst(OpenStreams.LAST_EVENT_ID),
                new ReactiveJson(writers.get(), call, context, mapper),
                ReactiveLogouts.loginsOf(context));
    }

    private static Mono<Void> failUnlessCommitted(ServerHttpResponse response) {
        List<Class<?>> decorators = new ArrayList<>();
        ServerHttpResponse layer = response;
        while (layer instanceof ServerHttpResponseDecorator decorator) {
            decorators.add(decorator.getClass());
            layer = decorator.getDelegate();
        }
        return layer.isCommitted() ? Mono.never() : Mono.error(OpenStreams.heldBack(decorators));
    }

    /** Reactor Netty would wait for a stalled browser even after the handler has completed. */
    private static void disconnect(ReactiveHttpOutputMessage response) {
        if (response instanceof ServerHttpResponseDecorator decorator) {
            disconnect(decorator.getDelegate());
        } else if (response instanceof AbstractServerHttpResponse server
                && server.<Object>getNativeResponse() instanceof Disposable connection) {
            connection.dispose();
        }
    }

    private static void start(OpenStreams.Stream stream, FluxSink<byte[]> sink, Sinks.Empty<Void> ended) {
        ResponseLock writing = new ResponseLock();
        sink.onRequest(count -> stream.wake()).onDispose(() -> {
            stream.end();
            if (!Schedulers.isInNonBlockingThread()) {
                writing.awaitWrite();
            }
        });
        stream.start(new SinkConnection(sink, ended, writing));
    }

    private record SinkConnection(FluxSink<byte[]> sink, Sinks.Empty<Void> ended, ResponseLock writing)
            implements Connection {

        @Override
        public boolean isReady() {
            return sink.requestedFromDownstream() > 0;
        }

        @Override
        public void write(byte[] piece) {
            writing.lock();
            try {
                sink.next(piece);
            } finally {
                writing.unlock();
            }
        }

        @Override
        public void close() {
            sink.complete();
            var unused = ended.tryEmitEmpty();
        }
    }
}
