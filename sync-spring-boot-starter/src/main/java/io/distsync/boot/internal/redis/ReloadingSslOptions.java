package io.distsync.boot.internal.redis;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.SslOptions;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.function.Supplier;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslManagerBundle;

/**
 * TLS options that follow a reloaded SSL bundle. Spring Boot gives Lettuce the keys that the bundle has at startup. With
 * those, a node would run on its open connections after a renewal, and fail at the next reconnect or failover.
 */
final class ReloadingSslOptions extends SslOptions {

    private final Supplier<SslBundle> bundle;
    private final SslBundle initial;

    private ReloadingSslOptions(SslOptions original, Supplier<SslBundle> bundle) {
        super(original);
        this.bundle = bundle;
        initial = bundle.get();
    }

    /** Returns a copy of the options in which each new connection uses the current keys of the bundle. */
    static ClientOptions following(Supplier<SslBundle> bundle, ClientOptions options) {
        return options.mutate()
                .sslOptions(new ReloadingSslOptions(options.getSslOptions(), bundle))
                .build();
    }

    /** Lettuce calls this method for each connection. */
    @Override
    @SuppressWarnings("ReferenceEquality") // a reload registers a new bundle
    public SslContextBuilder createSslContextBuilder() throws IOException, GeneralSecurityException {
        SslContextBuilder builder = super.createSslContextBuilder();
        SslBundle current = bundle.get();
        if (current == initial) {
            return builder;
        }
        SslManagerBundle managers = current.getManagers();
        return builder.keyManager(managers.getKeyManagerFactory()).trustManager(managers.getTrustManagerFactory());
    }
}
