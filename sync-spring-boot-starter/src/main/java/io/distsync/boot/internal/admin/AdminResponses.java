package io.distsync.boot.internal.admin;

import io.distsync.admin.Resource;
import io.distsync.admin.StaleActionException;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import java.net.HttpURLConnection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.OperationResponseBody;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** The responses of the endpoint {@code syncadmin}. They are maps, so the application's JSON settings cannot rename a field. */
final class AdminResponses {

    private static final String NOT_APPLIED = "not-applied";

    private AdminResponses() {}

    /** Runs an operation, and reports a failure with its outcome. */
    static WebEndpointResponse<Object> respond(Supplier<WebEndpointResponse<Object>> operation) {
        try {
            return operation.get();
        } catch (IllegalArgumentException e) {
            return badRequest(e.getMessage());
        } catch (StaleActionException | RejectedException e) {
            return failure(HttpURLConnection.HTTP_CONFLICT, NOT_APPLIED, e.getMessage());
        } catch (NotAppliedException e) {
            return failure(HttpURLConnection.HTTP_UNAVAILABLE, NOT_APPLIED, e.getMessage());
        } catch (OutcomeUnknownException e) {
            return failure(HttpURLConnection.HTTP_GATEWAY_TIMEOUT, "unknown", e.getMessage());
        }
    }

    static WebEndpointResponse<Object> ok(Map<String, Object> body) {
        return new WebEndpointResponse<>(OperationResponseBody.of(body));
    }

    static WebEndpointResponse<Object> badRequest(@Nullable String problem) {
        return failure(HttpURLConnection.HTTP_BAD_REQUEST, NOT_APPLIED, problem);
    }

    static WebEndpointResponse<Object> notFound(String problem) {
        return failure(HttpURLConnection.HTTP_NOT_FOUND, NOT_APPLIED, problem);
    }

    static Map<String, Object> json(Resource resource, List<Resource.Offer> offers) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", resource.id());
        json.put("name", resource.name());
        json.put("details", resource.details());
        json.put("problems", resource.problems());
        json.put("actions", offers.stream().map(AdminResponses::json).toList());
        return json;
    }

    private static Map<String, Object> json(Resource.Offer offer) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("name", offer.name());
        json.put("target", offer.target());
        json.put("expected", offer.expected());
        json.put("arguments", offer.arguments());
        json.put("warning", offer.warning());
        return json;
    }

    private static WebEndpointResponse<Object> failure(int status, String outcome, @Nullable String problem) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("outcome", outcome);
        body.put("problems", List.of(String.valueOf(problem)));
        return new WebEndpointResponse<>(OperationResponseBody.of(body), status);
    }
}
