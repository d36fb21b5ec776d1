package io.distsync.admin;

import static io.distsync.testsupport.prerequisite.Prerequisite.CONNECTION;
import static io.distsync.testsupport.prerequisite.Prerequisite.STORE_TIME;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.Mutation;
import io.distsync.registry.InstanceStatus;
import io.distsync.registry.Registration;
import io.distsync.registry.RegistrationOptions;
import io.distsync.registry.RegistrationStatus;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.ServiceView;
import io.distsync.registry.balance.Balancer;
import io.distsync.registry.balance.LoadBalancer;
import io.distsync.testsupport.prerequisite.Needs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** The cases for the kind {@code instances}. */
abstract class InstanceInventoryCases extends CoordinationTestBase {

    private static final Duration LEASE = Duration.ofMinutes(2);

    @Override
    ResourceKind kindOf(Node node) {
        return node.registry.inventory();
    }

    private Registration register(Node node, String id) {
        return node.registry.register(
                ServiceInstance.of(name, "host-" + id, 80).withId(id).withMetadata(Map.of("key", "secret")),
                RegistrationOptions.defaults().withLease(LEASE));
    }

    /** Waits until the view and a read of the store offer exactly these instances. */
    private void awaitAvailable(ServiceView view, String... ids) {
        var stored = operator.registry.fetch(name);
        assertThat(stored.available()).extracting(ServiceInstance::id).containsExactly(ids);
        eventually().untilAsserted(() -> assertThat(view.all()).isEqualTo(stored.all()));
    }

    private static void update(Registration registration, InstanceStatus status) {
        assertThat(registration.update(instance -> instance.withStatus(status)))
                .isEqualTo(RegistrationStatus.REGISTERED);
    }

    @Test
    @DisplayName("O19: a service shows its instances, their metadata only on request, and a problem if none is up")
    void instances() {
        Node node = new Node(nodes);
        Registration a = register(node, "a");
        Registration b = register(node, "b");
        update(b, InstanceStatus.DOWN);

        assertThat(list(name).get(0).details())
                .containsEntry("instanceCount", 2)
                .containsEntry("upCount", 1);
        assertThat(column("instances", "address")).containsExactly("host-b:80", "host-a:80");
        assertThat(column("instances", "status")).containsExactly("DOWN", "UP");
        assertThat(column("instances", "since")).doesNotContainNull();
        assertThat(find().problems()).isEmpty();
        assertThat(find().toString()).doesNotContain("secret");
        assertThat(kind.find(name, ResourceQuery.defaults().withValues()).toString())
                .contains("secret");

        a.close();
        assertThat(find().problems()).singleElement().asString().startsWith("No instance is up");
        b.close();
        assertThat(find().problems()).as("a service that was shut down").isEmpty();
    }

    @Test
    @DisplayName("O19: a service whose last instance has crashed is a problem")
    @Needs({CONNECTION, STORE_TIME})
    void crashedService() {
        Node node = new Node(nodes);
        register(node, "a");
        node.cut();
        nodes.advance(LEASE.plusSeconds(1));

        eventually()
                .untilAsserted(() ->
                        assertThat(find().problems()).singleElement().asString().contains("has expired"));
        node.heal();
    }

    @Test
    @DisplayName("O20: an instance stays out of service through its own writes and the loss of its entry")
    void outOfService() {
        Node node = new Node(nodes);
        Registration a = register(node, "a");
        register(node, "b");
        ServiceView view = new Node(nodes).registry.instances(name);
        Balancer balancer = Balancer.of(view::available, LoadBalancer.roundRobin());

        kind.perform(offered("out-of-service"));

        awaitAvailable(view, "b");
        assertThat(List.of(balancer.choose(), balancer.choose()))
                .extracting(ServiceInstance::id)
                .containsOnly("b");
        update(a, InstanceStatus.DOWN);
        update(a, InstanceStatus.UP);
        awaitAvailable(view, "b");
        tamper("registry:" + name, Mutation.delete("a"));
        assertThat(a.update(instance -> instance.withWeight(2))).isEqualTo(RegistrationStatus.REGISTERED);
        awaitAvailable(view, "b");
        assertThat(view.all())
                .extracting(ServiceInstance::status)
                .containsExactly(InstanceStatus.DRAINING, InstanceStatus.UP);
        assertThat(column("instances", "status")).containsExactly("OUT_OF_SERVICE", "UP");
        assertThat(detail("upCount")).isEqualTo(1);

        kind.perform(offered("in-service"));
        awaitAvailable(view, "a", "b");
    }

    @Test
    @DisplayName("O20: an instance that is put back in service has its own status")
    void inService() {
        Registration a = register(new Node(nodes), "a");
        ServiceView view = operator.registry.instances(name);
        kind.perform(offered("out-of-service"));
        Action earlier = offered("in-service");
        kind.perform(earlier);
        awaitAvailable(view, "a");

        kind.perform(offered("out-of-service"));
        assertStale(earlier);
        update(a, InstanceStatus.DRAINING);
        kind.perform(offered("in-service"));
        assertThat(column("instances", "status")).containsExactly("DRAINING");

        kind.perform(offered("out-of-service"));
        kind.perform(offered("in-service"));
        assertThat(column("instances", "status")).containsExactly("DRAINING");
    }

    @Test
    @DisplayName("O20: a restarted instance is in service, and no action for its predecessor hits it")
    void restart() {
        register(new Node(nodes), "a");
        ServiceView view = operator.registry.instances(name);
        Action outOfService = offered("out-of-service");
        kind.perform(outOfService);

        Registration restarted = register(new Node(nodes), "a");

        awaitAvailable(view, "a");
        assertStale(outOfService);
        kind.perform(offered("out-of-service"));
        restarted.close();
        assertThat(column("instances", "id")).isEmpty();
    }
}
