package io.distsync;

import static io.distsync.backend.Capability.CONNECTION;
import static io.distsync.backend.Capability.LOSE_TOPIC;
import static io.distsync.backend.Capability.SECOND_CLIENT;
import static io.distsync.backend.Capability.TIME;

import io.distsync.backend.BackendFixture;
import io.distsync.backend.SyncBackend;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Assumptions;

/** A service fixture whose nodes are the clients of a backend fixture. */
final class DerivedServiceFixture implements ServiceFixture {

    private final BackendFixture store;
    private final List<SyncBackend> clients = new ArrayList<>();
    private int nodes;

    DerivedServiceFixture(BackendFixture store) {
        this.store = store;
    }

    @Override
    public SyncBackend connect() {
        return client(store.lacking().containsKey(SECOND_CLIENT) ? 0 : nodes++);
    }

    private SyncBackend client(int index) {
        if (index == clients.size()) {
            clients.add(store.open());
        }
        return clients.get(index);
    }

    @Override
    public Map<Capability, String> missing() {
        Map<Capability, String> missing = new EnumMap<>(Capability.class);
        missing.put(Capability.FEED_DELAY, "a backend fixture cannot delay a feed");
        store.lacking().forEach((lacking, reason) -> {
            if (lacking == TIME) {
                missing.put(Capability.STORE_TIME, reason);
            } else if (lacking == CONNECTION || lacking == SECOND_CLIENT) {
                missing.put(Capability.CONNECTION, reason);
            }
        });
        if (!client(0).info().serializes()) {
            missing.put(Capability.SERIALIZES, "payloads are not encoded");
        }
        return missing;
    }

    @Override
    public void advance(Duration time) {
        store.advance(time);
    }

    @Override
    public void cut(SyncBackend node) {
        store.cut(node);
    }

    @Override
    public void heal(SyncBackend node) {
        store.heal(node);
    }

    @Override
    public void loseEverything(String topic) {
        String reason = store.lacking().get(LOSE_TOPIC);
        Assumptions.assumeTrue(reason == null, reason);
        store.loseTopic(topic);
    }

    @Override
    public void close() {
        clients.forEach(SyncBackend::close);
        store.close();
    }
}
