package io.distsync.boot.internal.config;

import io.distsync.boot.autoconfigure.metrics.DocumentedMeter;
import io.distsync.boot.autoconfigure.metrics.MeterTag;
import io.distsync.boot.internal.config.importing.LiveEnvironment;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;

/** The meters of live configuration. */
enum ConfigMeter implements DocumentedMeter {
    VERSION(
            "sync.config.version",
            Meter.Type.GAUGE,
            "Version of the configuration document that this node uses",
            MeterTag.any("profile")),
    VALID("sync.config.valid", Meter.Type.GAUGE, "1 if this node accepts the newest stored configuration, otherwise 0"),
    CHANGES(
            "sync.config.changes",
            Meter.Type.COUNTER,
            "Number of configuration changes that this node has received",
            MeterTag.oneOf("outcome", "applied", "rejected"));

    @SuppressWarnings("ImmutableEnumChecker") // The definition is immutable.
    private final DocumentedMeter.Definition definition;

    ConfigMeter(String name, Meter.Type type, String description, MeterTag... tags) {
        this.definition = new DocumentedMeter.Definition(name, type, null, description, List.of(tags));
    }

    @Override
    public DocumentedMeter.Definition definition() {
        return definition;
    }

    static void register(LiveEnvironment live, MeterRegistry registry) {
        for (String profile : live.initial().profiles()) {
            VERSION.gauge(live, it ->
                            (double) it.status().active().document(profile).version())
                    .tag("profile", profile)
                    .register(registry);
        }
        VALID.gauge(live, it -> it.status().problems().isEmpty() ? 1 : 0).register(registry);
        CHANGES.counter(live, it -> (double) it.status().applied())
                .tag("outcome", "applied")
                .register(registry);
        CHANGES.counter(live, it -> (double) it.status().rejected())
                .tag("outcome", "rejected")
                .register(registry);
    }
}
