package io.distsync.boot.internal.endpoint;

import java.util.Optional;
import java.util.function.Predicate;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.web.ExposableWebEndpoint;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.util.function.SingletonSupplier;

/**
 * The write requests of one endpoint.
 *
 * @param paths matches their paths
 * @param structures converts the objects and arrays in their bodies
 */
public record ChangeRequests(Predicate<String> paths, ChangeRequestBody.Structures structures) {

    /** Describes the requests of an endpoint. It is resolved late, because filters precede ordinary beans. */
    public static ChangeRequests of(
            ObjectProvider<PathMappedEndpoints> endpoints, String id, ChangeRequestBody.Structures structures) {
        SingletonSupplier<Optional<String>> prefix = SingletonSupplier.of(() ->
                Optional.ofNullable(endpoints.getIfAvailable()).flatMap(all -> writePrefix(all, EndpointId.of(id))));
        return new ChangeRequests(
                path -> prefix.obtain().filter(path::startsWith).isPresent(), structures);
    }

    private static Optional<String> writePrefix(PathMappedEndpoints endpoints, EndpointId id) {
        boolean isWritable = endpoints.getEndpoint(id) instanceof ExposableWebEndpoint endpoint
                && endpoint.getOperations().stream().anyMatch(operation -> operation.getType() == OperationType.WRITE);
        return isWritable ? Optional.of(endpoints.getPath(id) + "/") : Optional.empty();
    }
}
