package io.distsync.internal.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distsync.TopicOwner;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Initializes the classes that declare a {@link TopicOwner}, so that a node also knows the topics of recipes that it does not use. */
public final class OwnerDeclarations {

    /** Each jar may have this resource, with one class name on each line. */
    public static final String RESOURCE = "META-INF/distsync/topic-owners";

    /** The prefixes of the library and of its recipes. A node without {@code sync-recipes} may share its store with nodes that have them. */
    public static final List<String> RESERVED = List.of(
            "sync.",
            "config:",
            "counter:leased:",
            "election:",
            "events:",
            "held:",
            "lock:",
            "projection:",
            "queue-notices:",
            "readmodel:",
            "registry:",
            "semaphore:",
            "shards:");

    private static volatile boolean loaded;

    private OwnerDeclarations() {}

    /** Returns the prefix by which the library, or any recipe on the class path, owns a topic. */
    public static Optional<String> ownerOf(String topic) {
        if (!loaded) { // Racing threads initialize the same classes, which is harmless.
            initialize(TopicOwner.class.getClassLoader());
            loaded = true;
        }
        return TopicOwner.of(topic)
                .map(TopicOwner::prefix)
                .or(() -> RESERVED.stream().filter(topic::startsWith).findFirst());
    }

    private static void initialize(ClassLoader loader) {
        try {
            for (URL resource : Collections.list(loader.getResources(RESOURCE))) {
                for (String name : classNames(resource)) {
                    Class.forName(name, true, loader);
                }
            }
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalStateException("cannot load the classes that " + RESOURCE + " names", e);
        }
    }

    private static List<String> classNames(URL resource) throws IOException {
        try (InputStream in = resource.openStream()) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                    .toList();
        }
    }
}
