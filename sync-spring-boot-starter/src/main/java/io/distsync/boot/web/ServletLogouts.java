package io.distsync.boot.web;

import io.distsync.boot.web.Logins.Login;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpSession;
import java.io.IOException;
import java.security.Principal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.web.filter.OncePerRequestFilter;

/**
 * Detects the requests that invalidate their session, or remove or replace its user. A session listener would also report an expiry, and would
 * miss the sessions of Spring Session.
 */
final class ServletLogouts extends OncePerRequestFilter implements Ordered {

    private static final String VISIT = Visit.class.getName();

    private final Logins logins;

    ServletLogouts(Logins logins) {
        this.logins = logins;
    }

    /** Runs after Spring Session and before Spring Security. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE + 100;
    }

    @Override
    protected boolean shouldNotFilterAsyncDispatch() {
        return false;
    }

    @Override
    protected void doFilterInternal(HttpServletRequest request, HttpServletResponse response, FilterChain chain)
            throws ServletException, IOException {
        Visit visit = request.getAttribute(VISIT) instanceof Visit earlier ? earlier : new Visit();
        request.setAttribute(VISIT, visit);
        try {
            chain.doFilter(observe(request, visit), response);
        } finally {
            visit.finish();
        }
    }

    /** The container's request keeps its class. A wrapper may load its session from a store, so only the application asks for it. */
    private static HttpServletRequest observe(HttpServletRequest request, Visit visit) {
        if (!(request instanceof HttpServletRequestWrapper)) {
            visit.see(request.getSession(false));
            return request;
        }
        return new HttpServletRequestWrapper(request) {
            @Override
            public @Nullable HttpSession getSession(boolean create) {
                HttpSession session = super.getSession(create);
                visit.see(session);
                return session;
            }

            @Override
            public @Nullable HttpSession getSession() {
                return getSession(true);
            }
        };
    }

    /** Returns the logins whose end also ends the stream of a request. */
    static List<Login> loginsOf(HttpServletRequest request) {
        return request.getAttribute(VISIT) instanceof Visit visit ? visit.logins(request) : List.of();
    }

    private record State(boolean isValid, @Nullable String user) {

        static State of(HttpSession session) {
            try {
                return new State(true, Logins.userIn(session.getAttribute(Logins.SECURITY_CONTEXT)));
            } catch (IllegalStateException invalidated) {
                return new State(false, null);
            }
        }
    }

    /** A session as a request first saw it. */
    private record Seen(HttpSession session, String id, State state, Login login) {}

    private final class Visit {

        private volatile @Nullable Seen seen;

        void see(@Nullable HttpSession session) {
            if (session != null && seen == null) {
                String id = session.getId();
                seen = new Seen(session, id, State.of(session), logins.ofSession(id));
            }
        }

        List<Login> logins(HttpServletRequest request) {
            see(request.getSession(false));
            Seen first = seen;
            List<Login> result = new ArrayList<>();
            if (first != null) {
                result.add(first.login());
            }
            Principal user = request.getUserPrincipal();
            if (user != null && (first == null || State.of(first.session()).user() == null)) {
                result.add(logins.ofUser(user.getName()));
            }
            return result;
        }

        void finish() {
            Seen first = seen;
            if (first == null) {
                return;
            }
            State now = State.of(first.session());
            if (!now.isValid() || (first.state().user() != null && !now.equals(first.state()))) {
                first.login().end();
            } else {
                first.login().move(first.id(), first.session().getId());
            }
        }
    }
}
