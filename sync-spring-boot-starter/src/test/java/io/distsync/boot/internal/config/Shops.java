package io.distsync.boot.internal.config;

import io.distsync.boot.internal.config.ConfigApplications.App;
import io.distsync.config.SyncConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;

/** Adds a properties type with lists and maps of each kind to an application. */
@EnableConfigurationProperties(Shops.Shop.class)
final class Shops {

    @ConfigurationProperties("shop")
    record Shop(
            @DefaultValue("none") String displayName,
            @DefaultValue List<String> hosts,
            @DefaultValue List<Route> routes,
            @DefaultValue Map<String, String> labels,
            @DefaultValue Map<Integer, String> messages,
            @DefaultValue Map<String, Route> regions,
            @DefaultValue Map<String, List<String>> groups,
            @DefaultValue Map<String, Object> extra) {}

    record Route(
            @DefaultValue("none") String path, @DefaultValue List<String> tags) {}

    /** Binds sources in descending precedence, as Spring Boot does. */
    static Shop bind(List<PropertySource<?>> sources) {
        return new Binder(ConfigurationPropertySources.from(sources)).bindOrCreate("shop", Shop.class);
    }

    static Shop bind(Map<String, String> values) {
        return bind(List.of(new MapPropertySource("document", new LinkedHashMap<>(values))));
    }

    static Shop stored(App app) {
        return bind(app.bean(SyncConfig.class).read("default").values());
    }
}
