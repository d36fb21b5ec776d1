package io.distsync.boot.internal.config;

import java.util.List;
import java.util.Map;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.env.MapPropertySource;

/** Imports {@code remote:NAME} as a source with that name, which sets {@code pool.name}. The sources of Vault and Consul are named so. A {@code configserver:} is down. */
public final class NamedImports
        implements ConfigDataLocationResolver<NamedImports.Resource>, ConfigDataLoader<NamedImports.Resource> {

    private static final String PREFIX = "remote:";

    /** The resource of one name. */
    public static final class Resource extends ConfigDataResource {
        private final String name;

        Resource(String name) {
            this.name = name;
        }
    }

    @Override
    public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(PREFIX) || location.hasPrefix("configserver:");
    }

    @Override
    public List<Resource> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
        return location.hasPrefix(PREFIX) ? List.of(new Resource(location.getNonPrefixedValue(PREFIX))) : List.of();
    }

    @Override
    public ConfigData load(ConfigDataLoaderContext context, Resource resource) {
        return new ConfigData(List.of(new MapPropertySource(resource.name, Map.of("pool.name", resource.name))));
    }
}
