package io.distsync.boot.internal.admin;

import io.distsync.boot.internal.endpoint.ChangeRequestBody;
import io.distsync.boot.internal.endpoint.UnknownFieldsAdvisor;
import io.distsync.internal.message.Text;
import java.util.HashMap;
import java.util.Map;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.InvocationContext;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvoker;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvokerAdvisor;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameters;
import tools.jackson.core.JsonParser;

/**
 * Accounts for every field of a request to {@code syncadmin}, because Actuator drops those that the operation does not declare.
 * A read refuses them. A write passes them on as the arguments of the action, which refuses those that it does not take.
 */
public final class ActionFields implements OperationInvokerAdvisor {

    private static final String ARGUMENTS = "arguments";

    private final OperationInvokerAdvisor reads =
            new UnknownFieldsAdvisor(SyncAdminEndpoint.ID, AdminResponses::badRequest);

    /** Accepts the new value of an edit as a JSON object or array, besides its text. */
    static String toText(String field, JsonParser parser, String json) {
        if (!field.equals("value")) {
            throw new IllegalArgumentException("the field '" + Text.quote(field)
                    + "' has the wrong type; only value can be an object or an array");
        }
        return ChangeRequestBody.sourceOf(parser, json);
    }

    @Override
    public OperationInvoker apply(
            EndpointId endpoint, OperationType type, OperationParameters parameters, OperationInvoker invoker) {
        if (type != OperationType.WRITE || !endpoint.equals(EndpointId.of(SyncAdminEndpoint.ID))) {
            return reads.apply(endpoint, type, parameters, invoker);
        }
        return context -> {
            Map<String, String> arguments = new HashMap<>();
            Map<String, Object> declared = new HashMap<>(Map.of(ARGUMENTS, arguments));
            context.getArguments().forEach((name, value) -> {
                if (isDeclared(name, parameters)) {
                    declared.put(name, value);
                } else if (value != null && !UnknownFieldsAdvisor.belongsToTransport(name)) {
                    arguments.put(name, value.toString());
                }
            });
            SecurityContext security = context.resolveArgument(SecurityContext.class);
            return invoker.invoke(new InvocationContext(security == null ? SecurityContext.NONE : security, declared));
        };
    }

    private static boolean isDeclared(String field, OperationParameters parameters) {
        return parameters.stream()
                .anyMatch(parameter -> parameter.getType() == String.class && field.equals(parameter.getName()));
    }
}
