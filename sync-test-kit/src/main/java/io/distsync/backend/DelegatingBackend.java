package io.distsync.backend;

/**
 * Forwards every call to another backend.
 *
 * @deprecated Extend {@link ForwardingSyncBackend}.
 */
@Deprecated(since = "0.3.0")
public class DelegatingBackend extends ForwardingSyncBackend {

    protected DelegatingBackend(SyncBackend backend) {
        super(backend);
    }
}
