package io.distsync.boot.autoconfigure;

import io.distsync.backend.BackendInfo;
import io.distsync.backend.ForwardingSyncBackend;
import io.distsync.backend.local.LocalSyncBackend;
import java.util.Map;

/** An in-memory backend with the name and the details that the test chooses. */
public final class DeclaringBackend extends ForwardingSyncBackend {

    private final BackendInfo info;

    public DeclaringBackend(String name, Map<String, String> details) {
        super(LocalSyncBackend.create());
        info = new BackendInfo(name, false, super.info().maxPayloadBytes(), null, details);
    }

    @Override
    public BackendInfo info() {
        return info;
    }
}
