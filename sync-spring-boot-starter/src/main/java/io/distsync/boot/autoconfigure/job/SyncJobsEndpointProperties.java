package io.distsync.boot.autoconfigure.job;

import java.util.Set;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the {@code syncjobs} endpoint.
 *
 * @param showValues When to show the messages of exceptions and the reasons for skipped runs, which can contain data.
 * @param roles Roles that authorize a user to see these texts. If empty, all authenticated users are authorized.
 */
@ConfigurationProperties("management.endpoint.syncjobs")
public record SyncJobsEndpointProperties(
        @DefaultValue("never") Show showValues,
        @DefaultValue Set<String> roles) {

    public SyncJobsEndpointProperties {
        roles = Set.copyOf(roles);
    }
}
