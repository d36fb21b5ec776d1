package io.distsync.boot.autoconfigure;

import java.util.Set;
import java.util.TreeSet;

/** Thrown when the client library of the configured mode is not on the class path. */
public final class ClientLibraryMissingException extends SyncConfigurationException {

    private static final long serialVersionUID = 1L;

    /** Applications with Jedis or Redisson have the Redis starter, but exclude Lettuce. */
    private static final String LETTUCE =
            ". If you use Jedis or Redisson, add io.lettuce:lettuce-core instead of removing"
                    + " the exclusion, and keep Jedis with spring.data.redis.client-type=jedis";

    ClientLibraryMissingException(SyncModeProvider mode, String missingClass) {
        super(
                "sync.mode is '" + mode.name()
                        + "', but the client library of this mode is not on the class path: missing class "
                        + missingClass
                        + ".",
                "Add " + describe(new TreeSet<>(mode.requiredLibraries().keySet()))
                        + (missingClass.startsWith("io.lettuce.") ? LETTUCE : "")
                        + ", or set sync.mode=local to keep the state in the memory of this process.");
    }

    private static String describe(Set<String> dependencies) {
        String names = String.join(" and ", dependencies);
        return dependencies.size() == 1
                ? "the dependency " + names + " without exclusions"
                : "the dependencies " + names + " without exclusions";
    }
}
