package io.distsync.boot.web;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import org.springframework.core.ResolvableType;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.core.io.buffer.DataBufferFactory;
import org.springframework.core.io.buffer.DataBufferUtils;
import org.springframework.core.io.buffer.DefaultDataBufferFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.MediaType;
import org.springframework.http.codec.EncoderHttpMessageWriter;
import org.springframework.http.codec.HttpMessageWriter;
import org.springframework.http.codec.json.JacksonJsonEncoder;
import org.springframework.http.server.reactive.ServerHttpRequest;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.http.server.reactive.ServerHttpResponseDecorator;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;
import tools.jackson.databind.json.JsonMapper;

/** Writes values with the codecs of WebFlux, which take a {@code @JsonView} from the controller method or from the hints. */
final class ReactiveJson extends ValueJson<HttpMessageWriter<?>> {

    /** The codecs for JSON complete at once. Another codec must not hold a thread of the service for good. */
    private static final Duration CODEC_TIMEOUT = Duration.ofSeconds(10);

    /** The arguments with which WebFlux has asked for the body of a response. */
    record Call(
            ResolvableType actualType,
            ResolvableType elementType,
            @Nullable ServerHttpRequest request,
            ServerHttpResponse response,
            Map<String, Object> hints) {}

    private final Call call;
    private final ContextView context;

    ReactiveJson(List<HttpMessageWriter<?>> writers, Call call, ContextView context, Supplier<JsonMapper> mapper) {
        super(writers, call.elementType().getGeneric(), mapper);
        this.call = call;
        this.context = context;
    }

    @Override
    boolean canWrite(HttpMessageWriter<?> writer, ResolvableType type, Class<?> valueClass, MediaType mediaType) {
        ResolvableType actual = ResolvableType.forClass(valueClass);
        return writer.canWrite(actual.hasUnresolvableGenerics() ? type : actual, mediaType);
    }

    @Override
    List<MediaType> mediaTypes(HttpMessageWriter<?> writer, Class<?> valueClass) {
        return writer.getWritableMediaTypes(ResolvableType.forClass(valueClass));
    }

    @Override
    HttpMessageWriter<?> writerOn(JsonMapper mapper) {
        return new EncoderHttpMessageWriter<>(new JacksonJsonEncoder(mapper));
    }

    @Override
    @SuppressWarnings("unchecked") // the writer has accepted the class of the values
    Function<Object, byte[]> bind(HttpMessageWriter<?> selected, ResolvableType type, MediaType mediaType) {
        var writer = (HttpMessageWriter<Object>) selected;
        ServerHttpRequest request = call.request();
        return value -> {
            Buffer buffer = new Buffer(call.response());
            Mono<Void> written = request == null
                    ? writer.write(Mono.just(value), type, mediaType, buffer, call.hints())
                    : writer.write(Mono.just(value), call.actualType(), type, mediaType, request, buffer, call.hints());
            written.contextWrite(context)
                    .toFuture()
                    .orTimeout(CODEC_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .join();
            return inUtf8(buffer.bytes, buffer.headers);
        };
    }

    private static final class Buffer extends ServerHttpResponseDecorator {

        final HttpHeaders headers = new HttpHeaders();
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        Buffer(ServerHttpResponse response) {
            super(response);
        }

        @Override
        public HttpHeaders getHeaders() {
            return headers;
        }

        @Override
        public DataBufferFactory bufferFactory() {
            return DefaultDataBufferFactory.sharedInstance;
        }

        @Override
        public Mono<Void> writeWith(Publisher<? extends DataBuffer> body) {
            return Flux.from(body).doOnNext(this::append).then();
        }

        private void append(DataBuffer buffer) {
            byte[] part = new byte[buffer.readableByteCount()];
            DataBufferUtils.release(buffer.read(part));
            bytes.writeBytes(part);
        }

        @Override
        public Mono<Void> writeAndFlushWith(Publisher<? extends Publisher<? extends DataBuffer>> body) {
            return writeWith(Flux.concat(body));
        }

        @Override
        public Mono<Void> setComplete() {
            return Mono.empty();
        }
    }
}
