package io.distsync.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Ties a JVM to the launcher through its standard input. A byte asks for an orderly shutdown of this JVM. The end of the input
 * means that the cluster ends, perhaps because the launcher was killed.
 */
final class Lifeline {

    /** The system property that names the temporary directory of the cluster. */
    static final String DIRECTORY = "cluster.directory";

    private Lifeline() {}

    /** Follows the input in the background. When the cluster ends, runs the action, deletes all data and halts the JVM. */
    static void follow(Runnable atEnd) {
        File directory = new File(Objects.requireNonNull(System.getProperty(DIRECTORY), DIRECTORY));
        Runnable reader = () -> {
            while (awaitByte()) {
                new Thread(() -> System.exit(0), "orderly-stop").start();
            }
            try {
                atEnd.run();
                delete(directory);
            } finally {
                // An orderly shutdown would wait for a store that ends at the same time.
                Runtime.getRuntime().halt(0);
            }
        };
        new Thread(reader, "lifeline").start();
    }

    private static boolean awaitByte() {
        try {
            return System.in.read() >= 0;
        } catch (IOException e) {
            return false;
        }
    }

    /** Deletes a tree that other processes may delete at the same time, and returns whether it is gone. */
    static boolean delete(File file) {
        File[] entries = Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
        if (entries != null) {
            Stream.of(entries).forEach(Lifeline::delete);
        }
        return file.delete() || !file.exists();
    }
}
