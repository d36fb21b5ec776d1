package io.distsync.boot.internal.console;

import java.util.Map;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.security.access.AccessDeniedException;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.security.web.server.authorization.AuthorizationWebFilter;
import org.springframework.security.web.server.csrf.CsrfToken;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Adds the {@link ConsoleHeaders} on WebFlux. The filter has no order, so it follows Spring Security's filter. */
final class ReactiveConsoleFilter implements WebFilter {

    private final ConsolePaths paths;
    private final BeanFactory beans;

    ReactiveConsoleFilter(ConsolePaths paths, BeanFactory beans) {
        this.paths = paths;
        this.beans = beans;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        String path = exchange.getRequest().getPath().pathWithinApplication().value();
        HttpHeaders headers = exchange.getResponse().getHeaders();
        if (paths.contains(path)) {
            headers.setAll(ConsoleHeaders.ALWAYS);
            if (exchange.getRequest().getHeaders().containsHeader(HttpHeaders.AUTHORIZATION)) {
                headers.set(ConsoleHeaders.AUTHORIZATION_SEEN, "present");
            }
        } else if (!paths.acceptsChanges(path)) {
            return chain.filter(exchange);
        }
        return securityHeaders(exchange, path).doOnNext(headers::setAll).then(Mono.defer(() -> chain.filter(exchange)));
    }

    private Mono<Map<String, String>> securityHeaders(ServerWebExchange exchange, String path) {
        if (!ConsoleHeaders.SECURITY_PRESENT
                || !exchange.getRequest().getMethod().equals(HttpMethod.GET)) {
            return Mono.empty();
        }
        if (paths.contains(path)) {
            return paths.isSession(path) ? Security.csrfHeaders(exchange) : Mono.empty();
        }
        return Security.accessHeaders(exchange, beans);
    }

    /** Only an application with Spring Security loads this class. */
    private static final class Security {

        static Mono<Map<String, String>> csrfHeaders(ServerWebExchange exchange) {
            return exchange.<Mono<CsrfToken>>getAttributeOrDefault(CsrfToken.class.getName(), Mono.empty())
                    .map(token -> ConsoleHeaders.csrf(token.getHeaderName(), token.getToken()));
        }

        /** Asks the application's rules about a {@code POST} that is otherwise the same request, and passes it to no handler. */
        static Mono<Map<String, String>> accessHeaders(ServerWebExchange exchange, BeanFactory beans) {
            ServerWebExchange post = exchange.mutate()
                    .request(request -> request.method(HttpMethod.POST))
                    .build();
            return Flux.fromStream(
                            beans.getBeanProvider(SecurityWebFilterChain.class).orderedStream())
                    .filterWhen(chain -> chain.matches(post))
                    .next()
                    .flatMapMany(SecurityWebFilterChain::getWebFilters)
                    .ofType(AuthorizationWebFilter.class)
                    .concatMap(rules -> rules.filter(post, granted -> Mono.empty()))
                    .then(Mono.<Map<String, String>>empty())
                    .onErrorReturn(AccessDeniedException.class, ConsoleHeaders.READ_ONLY)
                    .onErrorComplete(); // The rules may need the body. They decide when the change arrives.
        }
    }
}
