package io.distsync.boot.internal.config.endpoint;

import java.util.Set;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the {@code syncconfig} endpoint.
 *
 * @param showValues When to show the values of properties. Values that are likely to be secret are never shown.
 * @param roles Roles that authorize a user to see values. If empty, all authenticated users are authorized.
 */
@ConfigurationProperties("management.endpoint.syncconfig")
public record SyncConfigEndpointProperties(
        @DefaultValue("never") Show showValues,
        @DefaultValue Set<String> roles) {

    public SyncConfigEndpointProperties {
        roles = Set.copyOf(roles);
    }
}
