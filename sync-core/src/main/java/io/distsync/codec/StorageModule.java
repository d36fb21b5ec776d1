package io.distsync.codec;

import tools.jackson.core.Version;
import tools.jackson.databind.JacksonModule;

/** Registers {@link StoredProperties} and {@link WrittenTypes} with a mapper. */
final class StorageModule extends JacksonModule {

    private final StoredProperties properties;
    private final WrittenTypes types;

    StorageModule(StoredProperties properties, WrittenTypes types) {
        this.properties = properties;
        this.types = types;
    }

    @Override
    public String getModuleName() {
        return "distsync";
    }

    @Override
    public Version version() {
        return Version.unknownVersion();
    }

    @Override
    public void setupModule(SetupContext context) {
        context.addHandler(properties.unknown());
        context.addValueInstantiators(properties.missing());
        context.addSerializerModifier(types);
    }
}
