package io.distsync.internal.codec;

import java.util.function.Consumer;
import tools.jackson.core.Version;
import tools.jackson.databind.JacksonModule;

/** Registers the codec's handlers and modifiers with a mapper. */
final class StorageModule extends JacksonModule {

    private final Consumer<SetupContext> setup;

    StorageModule(Consumer<SetupContext> setup) {
        this.setup = setup;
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
        setup.accept(context);
    }
}
