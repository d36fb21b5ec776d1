package io.distsync.sample;

import io.distsync.election.Candidacy;
import io.distsync.election.ElectionView;
import io.distsync.election.Leader;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.lease.FencingToken;
import io.distsync.registry.InstanceStatus;
import io.distsync.registry.Registration;
import io.distsync.registry.RegistrationOptions;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.ServiceView;
import io.distsync.registry.SyncRegistry;
import io.distsync.sample.ClusterView.LockActivity;
import io.distsync.sample.ClusterView.Node;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;

/**
 * Registers this node, joins the election and lists all nodes. The node publishes its term and lock status as metadata
 * of its registration, so both disappear with the registration.
 *
 * <p>In the default {@link SmartLifecycle} phase, this bean starts after the server has bound its port and stops before
 * the server. The node is therefore marked as draining and gives up leadership while the server completes its requests.
 * The registry removes the node afterwards.
 */
@Component
final class NodeLifecycle implements SmartLifecycle {

    private static final Logger log = LoggerFactory.getLogger(NodeLifecycle.class);

    private static final String NAME = "sample"; // names both the service and the election

    /** Uses a short lease, so that a killed node soon disappears from the list. */
    private static final RegistrationOptions OPTIONS =
            RegistrationOptions.defaults().withLease(Duration.ofSeconds(10));

    private final SyncRegistry registry;
    private final SyncElections elections;
    private final SampleProperties properties;
    private final Environment environment;
    private final ServiceView instances;
    private final ElectionView election;
    private volatile boolean running;
    private volatile @Nullable Registration registration;
    private volatile @Nullable Candidacy candidacy;

    NodeLifecycle(
            SyncRegistry registry, SyncElections elections, SampleProperties properties, Environment environment) {
        this.registry = registry;
        this.elections = elections;
        this.properties = properties;
        this.environment = environment;
        instances = registry.instances(NAME);
        election = elections.observe(NAME);
    }

    /**
     * Registers the node asynchronously, so that it can start while the store is unreachable. The node joins the
     * election after the first registration attempt.
     */
    @Override
    public void start() {
        running = true;
        int port = environment.getProperty("local.server.port", int.class, 0);
        ServiceInstance self = ServiceInstance.of(NAME, properties.host(), port)
                .withId(properties.node())
                .withMetadata(Map.of("started-at", Instant.now().toString()));
        var unused = registry.registerAsync(self, OPTIONS).whenComplete((created, failure) -> {
            if (failure == null) {
                onRegistered(created);
            } else {
                log.error("Node '{}' is not registered and will not join the election", properties.node(), failure);
            }
        });
    }

    /** Joins the election. The monitor ensures that a concurrent stop either prevents the candidacy or closes it. */
    private synchronized void onRegistered(Registration created) {
        registration = created;
        if (!running) {
            drain(created);
            return;
        }
        candidacy = elections.join(NAME, new LeadershipListener() {
            @Override
            public void elected(LeaderTerm term) {
                publish(Map.of(
                        "term",
                        term.token().toString(),
                        "term-since",
                        Instant.now().toString()));
            }

            @Override
            public void revoked(LeaderTerm term, RevocationReason reason) {
                // The metadata can stay, because readers ignore it unless its token matches the current term.
            }
        });
    }

    @Override
    public void stop() {
        synchronized (this) {
            running = false;
        }
        if (registration != null) {
            drain(registration);
        }
        if (candidacy != null) {
            candidacy.close();
        }
    }

    private static void drain(Registration registration) {
        var unused = registration.updateAsync(instance -> instance.withStatus(InstanceStatus.DRAINING));
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Ends this node's term if it is the leader, so that the next candidate is elected. */
    void resign() {
        if (candidacy != null) {
            candidacy.resign();
        }
    }

    /** Publishes this node's lock status to all nodes asynchronously. */
    void publish(LockActivity status) {
        publish(Map.of("lock", status.state(), "lock-token", status.token(), "lock-at", status.at()));
    }

    private void publish(Map<String, String> entries) {
        if (registration != null) {
            var unused = registration.updateAsync(instance -> {
                Map<String, String> metadata = new HashMap<>(instance.metadata());
                metadata.putAll(entries);
                return instance.withMetadata(metadata);
            });
        }
    }

    /** Returns the nodes from the local views, without I/O. */
    ClusterView latest() {
        if (!election.isLoaded() || !instances.isLoaded()) {
            return new ClusterView(properties.node(), instances.status().state().name(), List.of());
        }
        String term =
                election.leader().map(Leader::token).map(FencingToken::toString).orElse("");
        return new ClusterView(
                properties.node(),
                instances.status().state().name(),
                instances.all().stream()
                        .map(each -> isSelf(each) ? self(each) : node(each, term))
                        .toList());
    }

    private boolean isSelf(ServiceInstance instance) {
        return instance.id().equals(properties.node());
    }

    /**
     * Describes this node from its own registration and candidacy, which remain accurate while the store is
     * unreachable.
     */
    private Node self(ServiceInstance listed) {
        String term = candidacy == null
                ? ""
                : candidacy
                        .term()
                        .map(LeaderTerm::token)
                        .map(FencingToken::toString)
                        .orElse("");
        ServiceInstance own = registration == null ? listed : registration.instance();
        // Only the list shows that an operator has taken the node out of service.
        return node(own.status() == InstanceStatus.UP ? own.withStatus(listed.status()) : own, term);
    }

    private static Node node(ServiceInstance instance, String term) {
        Map<String, String> metadata = instance.metadata();
        return new Node(
                instance.id(),
                instance.host(),
                instance.port(),
                instance.status().name(),
                metadata.get("started-at"),
                term.equals(metadata.get("term")) ? metadata.get("term-since") : null,
                metadata.containsKey("lock")
                        ? new LockActivity(
                                metadata.get("lock"),
                                metadata.getOrDefault("lock-token", ""),
                                metadata.getOrDefault("lock-at", ""))
                        : null);
    }
}
