package io.distsync.boot.autoconfigure.event;

import io.distsync.error.RejectedException;
import io.distsync.event.Projection;
import io.distsync.event.ProjectionStatus;
import io.distsync.internal.message.Text;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;

/** The Actuator endpoint {@code syncprojections}. Its commands need {@code management.endpoint.syncprojections.access=unrestricted}. */
@Endpoint(id = "syncprojections", defaultAccess = Access.READ_ONLY)
public final class SyncProjectionsEndpoint {

    private final Supplier<Stream<Projection>> projections;

    SyncProjectionsEndpoint(Supplier<Stream<Projection>> projections) {
        this.projections = projections;
    }

    /** Lists the projections that this node defines. */
    @ReadOperation
    public List<ProjectionStatus> projections() {
        return projections.get().map(Projection::status).toList();
    }

    /**
     * Stores a command for the projection's owner, which may be another node.
     *
     * @param command {@code stop}, {@code resume}, {@code rebuild}, {@code rebuild-accepting-loss}, {@code cancel-rebuild},
     *     {@code skip} or {@code retry-parked}. After a trim, {@code rebuild} is an invalid request; see
     *     {@link Projection#rebuildAcceptingLoss}
     */
    @WriteOperation
    public void command(String store, String projection, String command) {
        Projection target = projections
                .get()
                .filter(each ->
                        each.name().equals(projection) && each.status().store().equals(store))
                .findAny()
                .orElseThrow(() -> invalid(
                        "event store '" + Text.quote(store) + "' has no projection '" + Text.quote(projection) + "'"));
        switch (command) {
            case "stop" -> target.stop();
            case "resume" -> target.resume();
            case "rebuild" -> rebuild(target);
            case "rebuild-accepting-loss" -> target.rebuildAcceptingLoss();
            case "cancel-rebuild" -> target.cancelRebuild();
            case "skip" -> skip(target);
            case "retry-parked" -> target.retryParked();
            default ->
                throw invalid(
                        "command must be stop, resume, rebuild, rebuild-accepting-loss, cancel-rebuild, skip or retry-parked, but is '"
                                + Text.quote(command) + "'");
        }
    }

    private static void rebuild(Projection projection) {
        try {
            projection.rebuild();
        } catch (RejectedException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static void skip(Projection projection) {
        try {
            projection.skip();
        } catch (IllegalStateException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static InvalidEndpointRequestException invalid(String reason) {
        return new InvalidEndpointRequestException(reason, reason);
    }
}
