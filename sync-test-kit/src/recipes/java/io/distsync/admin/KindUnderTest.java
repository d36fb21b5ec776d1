package io.distsync.admin;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.SyncService;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Reads and acts on one kind as an operator does. */
public record KindUnderTest(ResourceKind kind) {

    /** Skips the test if the backend has no inventory. */
    public static KindUnderTest of(SyncService service, ResourceKind kind) {
        assumeTrue(service.backend().admin().isPresent(), "the backend does not implement StoreAdmin");
        return new KindUnderTest(kind);
    }

    /** Reads all pages, and omits repetitions. */
    public List<Resource> all(ResourceQuery query) {
        Map<String, Resource> all = new TreeMap<>();
        String cursor = null;
        do {
            ResourcePage page = kind.list(query.withCursor(cursor));
            page.resources().forEach(resource -> all.put(resource.id(), resource));
            cursor = page.next();
        } while (cursor != null);
        return List.copyOf(all.values());
    }

    /** Reads a resource without values. */
    public Resource get(String id) {
        return kind.find(id, ResourceQuery.defaults()).orElseThrow();
    }

    /** Reads a resource with values. */
    public Resource withValues(String id) {
        return kind.find(id, ResourceQuery.defaults().withValues()).orElseThrow();
    }

    /** Returns the first action with the verb that the resource offers now. */
    public Action offered(String id, String verb) {
        Resource resource = get(id);
        return resource.actions().stream()
                .filter(offer -> offer.name().equals(verb))
                .findFirst()
                .map(offer -> Action.of(kind.name(), resource, offer))
                .orElseThrow(() -> new AssertionError("no offer '" + verb + "' in " + resource));
    }

    /** Performs the action that the resource offers now, and returns it. */
    public Action perform(String id, String verb) {
        Action action = offered(id, verb);
        kind.perform(action);
        return action;
    }

    /** Asserts that the kind refuses the action as stale. */
    public void assertStale(Action action) {
        assertThatThrownBy(() -> kind.perform(action)).isInstanceOf(StaleActionException.class);
    }

    /** Returns the verbs that a resource offers. */
    public static List<String> verbs(Resource resource) {
        return resource.actions().stream().map(Resource.Offer::name).toList();
    }

    /** Returns one field of each part in a list of the details. */
    public static List<Object> column(Resource resource, String list, String field) {
        return ((List<?>) Objects.requireNonNull(resource.details().get(list), list))
                .stream().<Object>map(part -> ((Map<?, ?>) part).get(field)).toList();
    }
}
