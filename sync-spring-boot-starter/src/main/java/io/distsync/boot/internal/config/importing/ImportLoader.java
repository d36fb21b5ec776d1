package io.distsync.boot.internal.config.importing;

import io.distsync.boot.internal.config.document.EarlyReads;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigData.Option;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.core.env.MapPropertySource;

/**
 * Reserves the import's place among the property sources. {@link ImportListener} reads the store later, because Spring
 * Boot calls a loader before it has read the profile-specific files, which may hold the store's address.
 */
final class ImportLoader implements ConfigDataLoader<ImportResource> {

    @Override
    public ConfigData load(ConfigDataLoaderContext context, ImportResource resource) {
        // PROFILE_SPECIFIC ranks the import above the profile-specific variants of the importing file.
        return new ConfigData(
                List.of(new Marker(resource.location())),
                Option.PROFILE_SPECIFIC,
                Option.IGNORE_IMPORTS,
                Option.IGNORE_PROFILES);
    }

    /** The place of the import. A refresh by Spring Cloud replaces only this source, and not the validated values. */
    static final class Marker extends MapPropertySource {

        private final ConfigDataLocation location;
        private final EarlyReads earlyReads = new EarlyReads();

        Marker(ConfigDataLocation location) {
            super("Import '" + location.getValue() + "'", Map.of());
            this.location = location;
        }

        ConfigDataLocation location() {
            return location;
        }

        EarlyReads earlyReads() {
            return earlyReads;
        }

        /** Receives the lookups that neither a document nor a source of higher precedence has answered. */
        @Override
        public @Nullable Object getProperty(String name) {
            earlyReads.record(name);
            return null;
        }
    }
}
