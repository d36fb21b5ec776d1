package io.distsync.boot.web;

import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.security.core.context.SecurityContext;

/**
 * The logins on which the requests and streams of this node depend. A request obtains its login before the security rules admit it,
 * so its stream also notices a logout that precedes its start. A login is forgotten when nothing refers to it.
 */
final class Logins {

    /** The session attribute in which Spring Security keeps the user. */
    static final String SECURITY_CONTEXT = "SPRING_SECURITY_CONTEXT";

    private static final String SESSION = "session:";
    private static final String USER = "user:";

    private final Map<String, Registration> logins = new ConcurrentHashMap<>();
    private final ReferenceQueue<Login> unused = new ReferenceQueue<>();

    /** Returns the name of the user in the attribute {@link #SECURITY_CONTEXT}. Without that attribute, Spring Security may be absent. */
    static @Nullable String userIn(@Nullable Object attribute) {
        return attribute instanceof SecurityContext context && context.getAuthentication() != null
                ? String.valueOf(context.getAuthentication().getName())
                : null;
    }

    Login ofSession(String id) {
        return register(SESSION + id, new Login());
    }

    /** Returns the login of a user whom no session holds. */
    Login ofUser(String name) {
        return register(USER + name, new Login());
    }

    /** Returns the current login of the key, which is the candidate if there was none. */
    private Login register(String key, Login candidate) {
        while (unused.poll() instanceof Registration forgotten) {
            logins.remove(forgotten.key, forgotten);
        }
        while (true) {
            Registration registration = logins.computeIfAbsent(key, same -> new Registration(key, candidate, unused));
            Login login = registration.get();
            if (login != null && (login == candidate || !login.ended)) {
                return login;
            }
            logins.remove(key, registration);
        }
    }

    /** The time until the next logout of a session or a user. */
    final class Login {

        private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();
        private volatile boolean ended;

        /** Calls the listener at least once when the login ends, or at once if it has ended. */
        void addListener(Runnable listener) {
            listeners.add(listener);
            if (ended) {
                listener.run();
            }
        }

        void removeListener(Runnable listener) {
            listeners.remove(listener);
        }

        void end() {
            ended = true;
            listeners.forEach(Runnable::run);
        }

        /** Follows a change of the session id. If a request has already used the new id, the streams reconnect and join its login. */
        void move(String oldId, String newId) {
            if (!oldId.equals(newId)) {
                logins.remove(SESSION + oldId);
                if (register(SESSION + newId, this) != this) {
                    end();
                }
            }
        }
    }

    private static final class Registration extends WeakReference<Login> {

        final String key;

        Registration(String key, Login login, ReferenceQueue<Login> queue) {
            super(login, queue);
            this.key = key;
        }
    }
}
