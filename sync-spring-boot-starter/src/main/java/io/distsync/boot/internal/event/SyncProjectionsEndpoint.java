package io.distsync.boot.internal.event;

import io.distsync.error.RejectedException;
import io.distsync.event.EventConsumer;
import io.distsync.event.EventHandler;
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

    private final Supplier<Stream<? extends EventConsumer>> projections;

    public SyncProjectionsEndpoint(Supplier<Stream<? extends EventConsumer>> projections) {
        this.projections = projections;
    }

    /** Lists the projections and event handlers that this node defines. */
    @ReadOperation
    public List<ProjectionStatus> projections() {
        return projections.get().map(EventConsumer::status).toList();
    }

    /**
     * Stores a command for the owner of a projection or an event handler, which may be another node.
     *
     * @param command {@code stop}, {@code resume}, {@code rebuild}, {@code rebuild-accepting-loss}, {@code cancel-rebuild},
     *     {@code skip} or {@code retry-parked}. After a trim, {@code rebuild} is an invalid request; see
     *     {@link Projection#rebuildAcceptingLoss}. An event handler refuses the commands for rebuilds, and also accepts
     *     {@code resume-accepting-loss}
     */
    @WriteOperation
    public void command(String store, String projection, String command) {
        EventConsumer target = projections
                .get()
                .filter(each ->
                        each.name().equals(projection) && each.status().store().equals(store))
                .findAny()
                .orElseThrow(() -> invalid(
                        "event store '" + Text.quote(store) + "' has no projection '" + Text.quote(projection) + "'"));
        switch (command) {
            case "stop" -> target.stop();
            case "resume" -> target.resume();
            case "resume-accepting-loss" -> asHandler(target).resumeAcceptingLoss();
            case "rebuild" -> rebuild(asProjection(target));
            case "rebuild-accepting-loss" -> asProjection(target).rebuildAcceptingLoss();
            case "cancel-rebuild" -> asProjection(target).cancelRebuild();
            case "skip" -> skip(target);
            case "retry-parked" -> target.retryParked();
            default ->
                throw invalid(
                        "command must be stop, resume, resume-accepting-loss, rebuild, rebuild-accepting-loss, cancel-rebuild, skip or retry-parked, but is '"
                                + Text.quote(command) + "'");
        }
    }

    private static Projection asProjection(EventConsumer consumer) {
        if (consumer instanceof Projection projection) {
            return projection;
        }
        throw invalid("'" + Text.quote(consumer.name()) + "' is an event handler, which is never rebuilt");
    }

    private static EventHandler asHandler(EventConsumer consumer) {
        if (consumer instanceof EventHandler handler) {
            return handler;
        }
        throw invalid("'" + Text.quote(consumer.name()) + "' is a projection; rebuild it if its checkpoint is gone");
    }

    private static void rebuild(Projection projection) {
        try {
            projection.rebuild();
        } catch (RejectedException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static void skip(EventConsumer consumer) {
        try {
            consumer.skip();
        } catch (IllegalStateException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static InvalidEndpointRequestException invalid(String reason) {
        return new InvalidEndpointRequestException(reason, reason);
    }
}
