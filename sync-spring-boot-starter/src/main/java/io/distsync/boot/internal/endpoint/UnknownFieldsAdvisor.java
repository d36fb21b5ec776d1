package io.distsync.boot.internal.endpoint;

import io.distsync.internal.message.Text;
import java.util.List;
import java.util.function.Function;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvoker;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvokerAdvisor;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameter;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameters;

/**
 * Rejects unknown fields and query parameters in one endpoint. Actuator ignores them, so a misspelt
 * {@code dryRun} would apply the change.
 */
public final class UnknownFieldsAdvisor implements OperationInvokerAdvisor {

    private final EndpointId id;
    private final Function<String, Object> badRequest;

    /** Creates the advisor for an endpoint, whose function returns the response for a problem. */
    public UnknownFieldsAdvisor(String id, Function<String, Object> badRequest) {
        this.id = EndpointId.of(id);
        this.badRequest = badRequest;
    }

    @Override
    public OperationInvoker apply(
            EndpointId endpoint, OperationType type, OperationParameters parameters, OperationInvoker invoker) {
        if (!endpoint.equals(id) || parameters.stream().allMatch(OperationParameter::isMandatory)) {
            return invoker;
        }
        List<String> known = parameters.stream()
                .filter(parameter -> parameter.getType() != SecurityContext.class)
                .map(OperationParameter::getName)
                .toList();
        return context -> {
            for (String name : context.getArguments().keySet()) {
                if (!known.contains(name) && !belongsToTransport(name)) {
                    return badRequest.apply("the field '" + Text.quote(name) + "' is unknown; the fields are " + known);
                }
            }
            return invoker.invoke(context);
        };
    }

    /** Returns whether Spring Security or an HTTP client adds this parameter, such as {@code _csrf}. */
    public static boolean belongsToTransport(String name) {
        return name.equals("_") || name.equals("_csrf") || name.equals("access_token");
    }
}
