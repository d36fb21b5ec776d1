package io.distsync.internal.recipe.cache;

import io.distsync.internal.value.Classes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** Detects a {@link LinkedHashMap} in access order, which has no method that reveals this mode. */
public final class AccessOrder {

    private AccessOrder() {}

    /** Returns whether a read may reorder the map. The test leaves the map unchanged. */
    @SuppressWarnings("unchecked") // only this method sees the clone
    public static boolean appliesTo(Map<?, ?> map) {
        Object plain = JdkCollections.unwrap(map);
        if (!(plain instanceof LinkedHashMap<?, ?> linked)) {
            return false;
        }
        Map<Object, Object> probe = (Map<Object, Object>) linked.clone();
        if (probe.size() < 2) {
            if (!Classes.isJdk(probe.getClass())) {
                return true; // a subclass may reject or react to new entries
            }
            probe.put(new Object(), "");
            probe.put(new Object(), "");
        }
        Object first = probe.keySet().iterator().next();
        var unused = probe.get(first);
        return !Objects.equals(first, probe.keySet().iterator().next());
    }
}
