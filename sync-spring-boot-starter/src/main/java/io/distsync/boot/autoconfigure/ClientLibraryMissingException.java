package io.distsync.boot.autoconfigure;

import java.util.List;
import java.util.stream.Collectors;

/** Thrown when the client library of the configured mode is not on the class path. */
public final class ClientLibraryMissingException extends SyncConfigurationException {

    private static final long serialVersionUID = 1L;

    /**
     * Creates an exception for the given mode.
     *
     * @param missingClass the name of the class that was not found
     */
    public ClientLibraryMissingException(SyncMode mode, String missingClass) {
        super(
                "sync.mode is '" + mode
                        + "', but the client library of this mode is not on the class path: missing class "
                        + missingClass
                        + ".",
                "Add " + dependencies(mode.starters())
                        + ", or set sync.mode=local to keep the state in the memory of this process.");
    }

    private static String dependencies(List<String> starters) {
        String names = starters.stream()
                .map(starter -> "org.springframework.boot:" + starter)
                .collect(Collectors.joining(" and "));
        return starters.size() == 1
                ? "the dependency " + names + " without exclusions"
                : "the dependencies " + names + " without exclusions";
    }
}
