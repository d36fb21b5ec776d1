package io.distsync.boot.internal.console;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.security.authorization.AuthorizationResult;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.access.intercept.AuthorizationFilter;
import org.springframework.security.web.csrf.CsrfFilter;
import org.springframework.security.web.csrf.CsrfToken;
import org.springframework.security.web.csrf.CsrfTokenRequestResolver;
import org.springframework.security.web.csrf.DeferredCsrfToken;

/** Finds out how Spring Security would treat a change in a servlet container. Only an application that has it loads this class. */
public final class ServletSecurity {

    /** A {@link CsrfFilter} has no getter for this field. */
    private static final String CSRF_HANDLER = "requestHandler";

    private ServletSecurity() {}

    /**
     * Asks the application's rules about a {@code POST} that is otherwise the same request. A {@code WebInvocationPrivilegeEvaluator}
     * knows neither the management port nor the client's address, so it could hide the actions from an operator.
     */
    static boolean refusesPost(HttpServletRequest request, BeanFactory beans) {
        HttpServletRequest post = new HttpServletRequestWrapper(request) {
            @Override
            public String getMethod() {
                return "POST";
            }
        };
        try {
            AuthorizationResult result = filterFor(post, AuthorizationFilter.class, beans)
                    .map(AuthorizationFilter::getAuthorizationManager)
                    .map(rules -> rules.authorize(SecurityContextHolder.getContext()::getAuthentication, post))
                    .orElse(null);
            return result != null && !result.isGranted();
        } catch (RuntimeException e) {
            return false; // The rules may need the body. They decide when the change arrives.
        }
    }

    /**
     * Returns the token in the form that the application accepts in a header. The page cannot try both forms: with basic
     * authentication, a wrong token has the status 401, and the browser then forgets the password.
     */
    static Map<String, String> csrfHeaders(HttpServletRequest request, BeanFactory beans) {
        if (!(request.getAttribute(CsrfToken.class.getName()) instanceof CsrfToken token)) {
            return Map.of();
        }
        String accepted = filterFor(request, CsrfFilter.class, beans)
                .map(DirectFieldAccessor::new)
                .filter(fields -> fields.isReadableProperty(CSRF_HANDLER))
                .map(fields -> (CsrfTokenRequestResolver) fields.getPropertyValue(CSRF_HANDLER))
                .map(resolver -> plainTokenIfNeeded(resolver, request, token))
                .orElseGet(token::getToken);
        return ConsoleHeaders.csrf(token.getHeaderName(), accepted);
    }

    /**
     * After {@code csrf.spa()}, the resolver takes a header as it is, and unmasks only a parameter. The stored token gives only the
     * length, because the authentication of this request may have replaced it.
     */
    private static @Nullable String plainTokenIfNeeded(
            CsrfTokenRequestResolver resolver, HttpServletRequest request, CsrfToken token) {
        HttpServletRequest inHeader = new HttpServletRequestWrapper(request) {
            @Override
            public @Nullable String getHeader(String name) {
                return name.equalsIgnoreCase(token.getHeaderName()) ? token.getToken() : super.getHeader(name);
            }
        };
        HttpServletRequest inParameter = new HttpServletRequestWrapper(request) {
            @Override
            public @Nullable String getParameter(String name) {
                return name.equals(token.getParameterName()) ? token.getToken() : super.getParameter(name);
            }
        };
        return token.getToken().equals(resolver.resolveCsrfTokenValue(inHeader, token))
                        && request.getAttribute(DeferredCsrfToken.class.getName()) instanceof DeferredCsrfToken stored
                ? resolver.resolveCsrfTokenValue(inParameter, stored.get())
                : null;
    }

    private static <F> Optional<F> filterFor(HttpServletRequest request, Class<F> type, BeanFactory beans) {
        return beans.getBeanProvider(SecurityFilterChain.class)
                .orderedStream()
                .filter(chain -> chain.matches(request))
                .limit(1)
                .flatMap(chain -> chain.getFilters().stream())
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst();
    }

    /** Lets a native image read the handler of the {@link CsrfFilter}. */
    public static final class Hints implements RuntimeHintsRegistrar {

        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
            if (ConsoleHeaders.SECURITY_PRESENT) {
                hints.reflection()
                        .registerType(
                                TypeReference.of("org.springframework.security.web.csrf.CsrfFilter"),
                                type -> type.withField(CSRF_HANDLER));
            }
        }
    }
}
