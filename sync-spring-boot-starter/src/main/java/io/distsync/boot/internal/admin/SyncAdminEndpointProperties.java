package io.distsync.boot.internal.admin;

import java.util.Set;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the {@code syncadmin} endpoint.
 *
 * @param showValues When to show stored values, metadata and the messages of exceptions: never, when-authorized or always.
 * @param roles Roles that authorize a user to see values. If empty, all authenticated users are authorized.
 */
@ConfigurationProperties("management.endpoint.syncadmin")
public record SyncAdminEndpointProperties(
        @DefaultValue("never") Show showValues,
        @DefaultValue Set<String> roles) {

    public SyncAdminEndpointProperties {
        roles = Set.copyOf(roles);
    }
}
