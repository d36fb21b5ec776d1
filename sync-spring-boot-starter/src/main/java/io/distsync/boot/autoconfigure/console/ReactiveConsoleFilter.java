package io.distsync.boot.autoconfigure.console;

import java.util.Map;
import org.springframework.http.HttpHeaders;
import org.springframework.security.web.server.csrf.CsrfToken;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Mono;

/** Adds the {@link ConsoleHeaders} on WebFlux. The filter has no order, so it follows Spring Security's filter. */
final class ReactiveConsoleFilter implements WebFilter {

    private final ConsolePaths paths;

    ReactiveConsoleFilter(ConsolePaths paths) {
        this.paths = paths;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        String path = exchange.getRequest().getPath().pathWithinApplication().value();
        if (!paths.contains(path)) {
            return chain.filter(exchange);
        }
        HttpHeaders headers = exchange.getResponse().getHeaders();
        headers.setAll(ConsoleHeaders.ALWAYS);
        if (exchange.getRequest().getHeaders().containsHeader(HttpHeaders.AUTHORIZATION)) {
            headers.set(ConsoleHeaders.AUTHORIZATION_SEEN, "present");
        }
        return ConsoleHeaders.SECURITY_PRESENT && paths.isSession(path)
                ? Security.csrfHeaders(exchange)
                        .doOnNext(headers::setAll)
                        .then(Mono.defer(() -> chain.filter(exchange)))
                : chain.filter(exchange);
    }

    /** Only an application with Spring Security loads this class. */
    private static final class Security {

        static Mono<Map<String, String>> csrfHeaders(ServerWebExchange exchange) {
            return exchange.<Mono<CsrfToken>>getAttributeOrDefault(CsrfToken.class.getName(), Mono.empty())
                    .map(token -> ConsoleHeaders.csrf(token.getHeaderName(), token.getToken()));
        }
    }
}
