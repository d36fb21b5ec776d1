package io.distsync.boot.internal.admin;

import static java.util.Objects.requireNonNullElse;

import io.distsync.admin.Action;
import io.distsync.admin.SyncAdmin;
import io.distsync.boot.internal.OperatorName;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;

/**
 * The actions of the endpoint {@code syncadmin}. They need {@code management.endpoint.syncadmin.access=unrestricted}. They are a
 * separate bean, so that the default access of all endpoints cannot open them.
 */
@EndpointWebExtension(endpoint = SyncAdminEndpoint.class)
public final class SyncAdminEndpointActions {

    private final SyncAdmin admin;

    public SyncAdminEndpointActions(SyncAdmin admin) {
        this.admin = admin;
    }

    /**
     * Performs an action. The parameters are optional only so that every invalid request gets the same form of response.
     *
     * @param actor the operator's name; the name of an authenticated user replaces it
     * @param arguments all other fields, which {@link ActionFields} collects
     */
    @WriteOperation
    WebEndpointResponse<Object> perform(
            SecurityContext security,
            @Selector String kind,
            @Nullable String id,
            @Nullable String action,
            @Nullable String target,
            @Nullable String expected,
            @Nullable String reason,
            @Nullable String actor,
            Map<String, String> arguments) {
        return AdminResponses.respond(() -> {
            if (id == null || action == null || expected == null) {
                throw new IllegalArgumentException(
                        "the request needs the fields id, action and expected; the resource lists them under 'actions'");
            }
            admin.perform(
                    new Action(kind, id, action, requireNonNullElse(target, ""), expected, arguments),
                    OperatorName.of(security.getPrincipal(), actor),
                    requireNonNullElse(reason, ""));
            return AdminResponses.ok(Map.of("outcome", "applied"));
        });
    }
}
