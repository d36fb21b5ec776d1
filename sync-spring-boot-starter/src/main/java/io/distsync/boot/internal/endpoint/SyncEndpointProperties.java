package io.distsync.boot.internal.endpoint;

import java.util.Set;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the endpoint.
 *
 * @param showValues When to show the values of topics: never, when-authorized or always.
 * @param roles Roles that authorize a user to see values. If empty, all authenticated users are authorized.
 */
@ConfigurationProperties("management.endpoint.sync")
public record SyncEndpointProperties(
        @DefaultValue("never") Show showValues,
        @DefaultValue Set<String> roles) {

    public SyncEndpointProperties {
        roles = Set.copyOf(roles);
    }
}
