package io.distsync;

import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Shares a store between the test classes of one JVM, because starting a store takes longer than most tests. The first
 * class that needs the store opens it. The store runs until the JVM exits.
 *
 * <pre>{@code
 * static final Shared<RedisStore> SHARED = new Shared<>(RedisStore::new); // in RedisStore
 *
 * @RegisterExtension
 * static final Shared<RedisStore> STORE = RedisStore.SHARED; // in a test class
 * }</pre>
 */
public final class Shared<S> implements BeforeAllCallback {

    private final Callable<S> open;
    private @Nullable S opened;

    public Shared(Callable<S> open) {
        this.open = open;
    }

    /** Returns the shared store. */
    public S get() {
        return Objects.requireNonNull(opened);
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        if (opened == null) {
            opened = open.call();
        }
    }
}
