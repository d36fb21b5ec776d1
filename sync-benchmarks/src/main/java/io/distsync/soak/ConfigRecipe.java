package io.distsync.soak;

import io.distsync.config.ConfigChange;
import io.distsync.config.ConfigDocument;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.LiveConfig;
import io.distsync.config.SyncConfig;
import io.distsync.soak.Worker.Action;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;

/** Live configuration. Each change sets two keys to the number of its version. */
final class ConfigRecipe implements Recipe {

    private static final String PROFILE = ConfigDocument.DEFAULT_PROFILE;

    private final RunContext context;
    private final Node node;
    private final SyncConfig config;
    private final LiveConfig<ConfigDocument> live;

    ConfigRecipe(RunContext context, Node node) {
        this.context = context;
        this.node = node;
        config = SyncConfig.builder(node.service(), "soak").build();
        live = config.watch(ConfigSnapshot.empty(List.of(PROFILE)), snapshot -> snapshot.document(PROFILE));
        AtomicLong delivered = new AtomicLong();
        live.onChange(document -> {
            context.observations().add("configurations");
            long before = delivered.getAndSet(document.version());
            if (document.version() < before || !document.values().equals(values(document.version()))) {
                context.violations().report(node + " received " + document + " after version " + before);
            }
        });
    }

    private static Map<String, String> values(long version) {
        return version == 0 ? Map.of() : Map.of("soak.a", "v" + version, "soak.b", "v" + version);
    }

    @Override
    public List<Action> actions(Random random, DeferredCloser closer) {
        return List.of(new Action(1, this::change));
    }

    /** Starts from the node's own view, which causes conflicts. */
    private void change() throws InterruptedException {
        ConfigDocument known = live.get();
        context.countIf(
                "change of the configuration",
                Names.CONFIG_VERSION,
                () -> config.write(ConfigChange.of(known).setAll(values(known.version() + 1)))
                        .isApplied());
    }

    @Override
    public void checkUnderLoad() {
        AtomicLong stored = new AtomicLong();
        node.checkCount(Names.CONFIG_VERSION, () -> {
            stored.set(config.read(PROFILE).version());
            return stored.get();
        });
        node.eventually("has applied the configuration", () -> live.get().version() >= stored.get());
    }

    @Override
    public void checkWhileIdle() {
        node.eventually("has the stored configuration", () -> live.get().equals(config.read(PROFILE)));
    }

    @Override
    public void close() {
        config.close();
    }
}
