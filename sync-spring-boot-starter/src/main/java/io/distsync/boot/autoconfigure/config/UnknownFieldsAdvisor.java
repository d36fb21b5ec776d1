package io.distsync.boot.autoconfigure.config;

import io.distsync.internal.message.Text;
import java.util.List;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvoker;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvokerAdvisor;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameter;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameters;

/**
 * Rejects unknown fields and query parameters in the {@link SyncConfigEndpoint}. Actuator ignores them, so a misspelt
 * {@code dryRun} would apply the change.
 */
final class UnknownFieldsAdvisor implements OperationInvokerAdvisor {

    @Override
    public OperationInvoker apply(
            EndpointId endpoint, OperationType type, OperationParameters parameters, OperationInvoker invoker) {
        if (!endpoint.equals(EndpointId.of(SyncConfigEndpoint.ID))
                || parameters.stream().allMatch(OperationParameter::isMandatory)) {
            return invoker;
        }
        List<String> known = parameters.stream()
                .filter(parameter -> parameter.getType() != SecurityContext.class)
                .map(OperationParameter::getName)
                .toList();
        return context -> {
            for (String name : context.getArguments().keySet()) {
                if (!known.contains(name) && !belongsToTransport(name)) {
                    return SyncConfigEndpoint.badRequest(
                            "the field '" + Text.quote(name) + "' is unknown; the fields are " + known);
                }
            }
            return invoker.invoke(context);
        };
    }

    /** Spring Security and HTTP clients add parameters such as {@code _csrf}. */
    private static boolean belongsToTransport(String name) {
        return name.equals("_") || name.equals("_csrf") || name.equals("access_token");
    }
}
