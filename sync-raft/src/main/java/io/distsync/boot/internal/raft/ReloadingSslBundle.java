package io.distsync.boot.internal.raft;

import io.distsync.boot.autoconfigure.InvalidSyncPropertyException;
import java.util.stream.Stream;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/** Supplies the key manager and the trust manager of the latest version of an SSL bundle. */
final class ReloadingSslBundle {

    /* Threads. Spring Boot's file watcher replaces the managers, and handshakes read them. */

    private static final String PROPERTY = "sync.raft.ssl.bundle";

    private record Managers(X509ExtendedKeyManager keys, X509ExtendedTrustManager trust) {}

    private volatile Managers current;

    private ReloadingSslBundle(Managers initial) {
        current = initial;
    }

    static ReloadingSslBundle of(@Nullable SslBundles bundles, String name) {
        if (bundles == null || !bundles.getBundleNames().contains(name)) {
            throw new InvalidSyncPropertyException(PROPERTY, name, "must name a bundle under spring.ssl.bundle");
        }
        ReloadingSslBundle reloading = new ReloadingSslBundle(managers(name, bundles.getBundle(name)));
        bundles.addBundleUpdateHandler(name, updated -> reloading.current = managers(name, updated));
        return reloading;
    }

    X509ExtendedKeyManager keyManager() {
        return current.keys();
    }

    X509ExtendedTrustManager trustManager() {
        return current.trust();
    }

    private static Managers managers(String name, SslBundle bundle) {
        // Without a trust store, the member would trust every public certificate authority.
        if (bundle.getStores().getKeyStore() == null || bundle.getStores().getTrustStore() == null) {
            throw new InvalidSyncPropertyException(
                    PROPERTY, name, "must name a bundle with a key store and a trust store");
        }
        return new Managers(
                first(X509ExtendedKeyManager.class, bundle.getManagers().getKeyManagers(), name),
                first(X509ExtendedTrustManager.class, bundle.getManagers().getTrustManagers(), name));
    }

    private static <T> T first(Class<T> type, Object[] managers, String name) {
        return Stream.of(managers)
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow(() -> new InvalidSyncPropertyException(
                        PROPERTY, name, "must name a bundle with an " + type.getSimpleName()));
    }
}
