package io.distsync.boot.internal.service;

import io.distsync.backend.SyncBackend;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.autoconfigure.SyncModeProvider;
import io.distsync.boot.internal.RequiredLibraries;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ResourceLoader;

/** Replaces the configuration of a mode that lacks a library, and reports that library when the backend is needed. */
@Configuration(proxyBeanMethods = false)
class MissingLibraryConfiguration {

    /** Applications with Jedis or Redisson have the Redis starter, but exclude Lettuce. */
    private static final String LETTUCE =
            ". If you use Jedis or Redisson, add io.lettuce:lettuce-core instead of removing"
                    + " the exclusion, and keep Jedis with spring.data.redis.client-type=jedis";

    @Bean
    SyncBackend syncBackend(Environment environment, ResourceLoader resources) {
        SyncModeProvider mode = SyncModeProvider.of(environment, resources.getClassLoader());
        throw missing(
                mode,
                RequiredLibraries.missingClass(mode.requiredLibraries(), resources.getClassLoader())
                        .orElseThrow(() -> new IllegalStateException(
                                "AOT processing ran in a mode whose library was not on the class path")));
    }

    private static SyncConfigurationException missing(SyncModeProvider mode, String missingClass) {
        return new SyncConfigurationException(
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
