package io.distsync.boot.internal.config.importing;

import io.distsync.boot.internal.config.document.DocumentSources;
import java.util.List;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;

/** Resolves {@code sync:} and {@code sync:APPLICATION} in {@code spring.config.import}. */
final class ImportResolver implements ConfigDataLocationResolver<ImportResource> {

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(DocumentSources.PREFIX);
    }

    @Override
    public List<ImportResource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return List.of(new ImportResource(location));
    }
}
