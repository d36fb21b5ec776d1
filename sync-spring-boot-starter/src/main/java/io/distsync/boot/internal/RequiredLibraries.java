package io.distsync.boot.internal;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** Looks for the libraries of a mode on the class path. */
public final class RequiredLibraries {

    private RequiredLibraries() {}

    /**
     * Returns the first class that is missing, in the alphabetical order of the libraries.
     *
     * @param libraries the names of the classes of each library
     */
    public static Optional<String> missingClass(
            Map<String, List<String>> libraries, @Nullable ClassLoader classLoader) {
        return new TreeMap<>(libraries)
                .values().stream()
                        .flatMap(List::stream)
                        .filter(name -> !ClassUtils.isPresent(name, classLoader))
                        .findFirst();
    }
}
