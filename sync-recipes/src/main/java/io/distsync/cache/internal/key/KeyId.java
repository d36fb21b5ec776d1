package io.distsync.cache.internal.key;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The id of a key, and the ways in which it may disagree with the key's {@code equals}.
 *
 * @param ambiguous whether an unequal key may have this id. The value then stays in memory, where the key is compared
 * @param unstable whether an equal key may have another id. A write then has to clear the cache to reach that key
 * @param suspect the class that causes either condition
 * @param classes the enums and the classes with fields whose names are in the id
 */
public record KeyId(
        String text,
        boolean ambiguous,
        boolean unstable,
        @Nullable Class<?> suspect,
        List<Class<?>> classes) {}
