package io.distsync.boot.internal.endpoint;

import io.distsync.boot.internal.endpoint.SyncEndpoint.TopicDescriptor;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;

/** Web extension of {@link SyncEndpoint} that shows or hides values according to the user's roles. */
@EndpointWebExtension(endpoint = SyncEndpoint.class)
public final class SyncEndpointWebExtension {

    private final SyncEndpoint endpoint;
    private final Show showValues;
    private final Set<String> roles;

    /**
     * Creates an extension for the given endpoint.
     *
     * @param roles the roles that authorize a user; if empty, all authenticated users are authorized
     */
    public SyncEndpointWebExtension(SyncEndpoint endpoint, Show showValues, Set<String> roles) {
        this.endpoint = endpoint;
        this.showValues = showValues;
        this.roles = Set.copyOf(roles);
    }

    /** Describes the topic whose name is the rest of the request path. Responds with 404 for an unknown topic. */
    @ReadOperation
    public @Nullable TopicDescriptor topic(
            SecurityContext security, @Selector(match = Selector.Match.ALL_REMAINING) String... name) {
        return endpoint.topic(RequestedTopic.name(name), showValues.isShown(security, roles));
    }
}
