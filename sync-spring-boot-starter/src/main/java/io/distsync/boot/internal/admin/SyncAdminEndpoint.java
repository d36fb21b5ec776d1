package io.distsync.boot.internal.admin;

import io.distsync.admin.Resource;
import io.distsync.admin.ResourcePage;
import io.distsync.admin.ResourceQuery;
import io.distsync.admin.SyncAdmin;
import io.distsync.internal.message.Text;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;

/**
 * Shows the inventory of the whole cluster. {@link SyncAdminEndpointActions} adds the actions.
 *
 * <p>The id of a resource is never part of the path. Servers and proxies rewrite paths, so {@code a//b} could reach {@code a/b}.
 */
@WebEndpoint(id = SyncAdminEndpoint.ID, defaultAccess = Access.READ_ONLY)
public final class SyncAdminEndpoint {

    public static final String ID = "syncadmin";

    private final SyncAdmin admin;
    private final NodeOverview overview;
    private final SyncAdminEndpointProperties properties;
    private final boolean actionsAllowed;

    public SyncAdminEndpoint(
            SyncAdmin admin, NodeOverview overview, SyncAdminEndpointProperties properties, Access access) {
        this.admin = admin;
        this.overview = overview;
        this.properties = properties;
        this.actionsAllowed = access == Access.UNRESTRICTED;
    }

    /** Describes this node, and names the kinds of resources. */
    @ReadOperation
    WebEndpointResponse<Object> overview(SecurityContext security) {
        Map<String, Object> body = overview.describe();
        body.put("kinds", admin.kinds());
        body.put("actionsAllowed", actionsAllowed);
        body.put("valuesShown", showsValues(security));
        return AdminResponses.ok(body);
    }

    /** Lists one page of a kind, or describes the resource with the given id. */
    @ReadOperation
    WebEndpointResponse<Object> read(
            SecurityContext security,
            @Selector String kind,
            @Nullable String id,
            @Nullable String filter,
            @Nullable String cursor,
            @Nullable String limit) {
        return AdminResponses.respond(() -> {
            ResourceQuery query = new ResourceQuery(
                    Objects.requireNonNullElse(filter, ""),
                    cursor == null || cursor.isEmpty() ? null : cursor,
                    limit == null || limit.isEmpty() ? ResourceQuery.defaults().limit() : parseLimit(limit),
                    showsValues(security));
            return id == null ? list(kind, query) : find(kind, id, query);
        });
    }

    /** Actuator's own conversion would fail without a reason. */
    private static int parseLimit(String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "limit must be 1 to " + ResourceQuery.MAX_LIMIT + ", but is '" + Text.quote(text) + "'", e);
        }
    }

    private WebEndpointResponse<Object> list(String kind, ResourceQuery query) {
        ResourcePage page = admin.list(kind, query);
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("resources", page.resources().stream().map(this::json).toList());
        String next = page.next();
        if (next != null) {
            body.put("next", next);
        }
        return AdminResponses.ok(body);
    }

    private WebEndpointResponse<Object> find(String kind, String id, ResourceQuery query) {
        return admin.find(kind, id, query)
                .map(resource -> AdminResponses.ok(json(resource)))
                .orElseGet(
                        () -> AdminResponses.notFound("none of the " + kind + " has the id '" + Text.quote(id) + "'"));
    }

    private Map<String, Object> json(Resource resource) {
        return AdminResponses.json(resource, actionsAllowed ? resource.actions() : List.of());
    }

    private boolean showsValues(SecurityContext security) {
        return properties.showValues().isShown(security, properties.roles());
    }
}
