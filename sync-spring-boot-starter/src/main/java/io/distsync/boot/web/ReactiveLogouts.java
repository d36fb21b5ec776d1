package io.distsync.boot.web;

import io.distsync.boot.web.Logins.Login;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.ServerWebExchangeDecorator;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;
import org.springframework.web.server.WebSession;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

/**
 * Detects the exchanges of WebFlux that invalidate their session, or remove or replace its user. Spring Security publishes no event for them.
 * The filter loads no session itself.
 */
final class ReactiveLogouts implements WebFilter, Ordered {

    private final Logins logins;

    ReactiveLogouts(Logins logins) {
        this.logins = logins;
    }

    /** Runs before Spring Security. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        Visit visit = new Visit(exchange);
        return chain.filter(visit)
                .doFinally(signal -> visit.finish())
                .contextWrite(context -> context.put(Visit.class, visit));
    }

    /** Returns the logins whose end also ends the stream of an exchange. */
    static List<Login> loginsOf(ContextView context) {
        return context.<Visit>getOrEmpty(Visit.class)
                .map(visit -> visit.seen)
                .map(seen -> List.of(seen.login()))
                .orElse(List.of());
    }

    private static @Nullable String userOf(WebSession session) {
        return Logins.userIn(session.getAttribute(Logins.SECURITY_CONTEXT));
    }

    /** A session as an exchange first saw it. */
    private record Seen(
            WebSession session, String id, @Nullable String user, Login login) {}

    private final class Visit extends ServerWebExchangeDecorator {

        private final AtomicBoolean finished = new AtomicBoolean();
        private volatile @Nullable Seen seen;

        Visit(ServerWebExchange exchange) {
            super(exchange);
            exchange.getResponse().beforeCommit(() -> Mono.fromRunnable(this::finish));
        }

        @Override
        public Mono<WebSession> getSession() {
            return super.getSession().doOnNext(session -> {
                if (seen == null) {
                    String id = session.getId();
                    seen = new Seen(session, id, userOf(session), logins.ofSession(id));
                }
            });
        }

        /** Runs only once, because the session of a long response can expire without a logout. */
        void finish() {
            Seen first = seen;
            if (first == null || !finished.compareAndSet(false, true)) {
                return;
            }
            if (first.session().isExpired()
                    || (first.user() != null && !first.user().equals(userOf(first.session())))) {
                first.login().end();
            } else {
                first.login().move(first.id(), first.session().getId());
            }
        }
    }
}
