package io.distsync.admin;

import static io.distsync.testsupport.prerequisite.Prerequisite.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.RecipeConformance;
import io.distsync.RecipeNodes;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicOptions;
import io.distsync.election.SyncElections;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.SyncRegistry;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.shard.SyncShards;
import io.distsync.testsupport.prerequisite.Needs;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;

/** The nodes of a test of one kind. The operator's node uses none of the resources. */
@Needs(ADMIN)
abstract class CoordinationTestBase extends RecipeConformance {

    static final class Node extends RecipeNodes.Node {

        final SyncLocks locks =
                SyncLocks.builder(service()).owner(name()).time(time()).build();
        final SyncSemaphores semaphores =
                SyncSemaphores.builder(service()).owner(name()).time(time()).build();
        final SyncElections elections =
                SyncElections.builder(service()).owner(name()).time(time()).build();
        final SyncRegistry registry =
                SyncRegistry.builder(service()).time(time()).build();
        final SyncShards shards =
                SyncShards.builder(service()).owner(name()).time(time()).build();

        Node(RecipeNodes nodes) {
            super(nodes, settings -> settings.timeout(CALL_TIMEOUT));
        }

        @Override
        protected void closeRecipe() {
            shards.close();
            registry.close();
            elections.close();
            semaphores.close();
            locks.close();
        }
    }

    Node operator;
    ResourceKind kind;

    /** A name that no other test uses. */
    String name;

    abstract ResourceKind kindOf(Node node);

    @BeforeEach
    void startOperator() {
        operator = new Node(nodes);
        assumeTrue(operator.service().backend().admin().isPresent(), "the backend does not implement StoreAdmin");
        kind = kindOf(operator);
        name = nodes.unique("x");
    }

    Resource find() {
        return kind.find(name, ResourceQuery.defaults()).orElseThrow(() -> new AssertionError("not found: " + name));
    }

    Object detail(String key) {
        return Objects.requireNonNull(find().details().get(key), key);
    }

    /** Returns one field of each part in a list of the resource. */
    List<Object> column(String list, String field) {
        return ((List<?>) detail(list))
                .stream().<Object>map(part -> ((Map<?, ?>) part).get(field)).toList();
    }

    /** Returns the resources of all pages, except the truncated names of other tests, which match every filter. */
    List<Resource> list(ResourceQuery query) {
        List<Resource> all = new ArrayList<>();
        String cursor = null;
        do {
            ResourcePage page = kind.list(query.withCursor(cursor));
            all.addAll(page.resources());
            cursor = page.next();
        } while (cursor != null);
        all.removeIf(resource ->
                resource.name().matches("(?s).*\\.{3}.{8}") && !resource.name().contains(name));
        return all;
    }

    List<Resource> list(String filter) {
        return list(ResourceQuery.defaults().withFilter(filter));
    }

    /** Returns the action of the first offer with this verb. */
    Action offered(String verb) {
        Resource resource = find();
        return resource.actions().stream()
                .filter(offer -> offer.name().equals(verb))
                .map(offer -> Action.of(kind.name(), resource, offer))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no offer '" + verb + "' in " + resource));
    }

    void assertStale(Action action) {
        assertThatThrownBy(() -> kind.perform(action)).isInstanceOf(StaleActionException.class);
    }

    void assertWarnsAboutFencing() {
        assertThat(find().actions().get(0).warning()).contains("may continue until its lease ends", "Only fencing");
    }

    /** Changes a topic behind the back of its recipe. */
    void tamper(String topic, Mutation mutation) {
        StoreAccess store = new StoreAccess(operator.service());
        boolean applied = store.commit(
                topic,
                store.peek(topic, Selection.none()).head(),
                TopicOptions.defaults(),
                List.of(),
                List.of(mutation));
        assertThat(applied).isTrue();
    }

    static Mutation garbage(String key) {
        return Mutation.put(key, Payload.ofBytes("secret garbage".getBytes(StandardCharsets.UTF_8)));
    }
}
