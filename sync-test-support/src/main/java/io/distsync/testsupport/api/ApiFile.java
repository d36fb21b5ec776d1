package io.distsync.testsupport.api;

import io.distsync.testsupport.docs.Repository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The recorded public API of a module: a text file with one line per element.
 *
 * <p>A missing element fails the build. A new element fails the build until {@code -Dsync.test.docs=write} has added
 * its line. That option never removes a missing element.
 */
public final class ApiFile {

    private static final String COMMENT = "#";

    private final Path file;
    private final Set<String> recorded;

    private ApiFile(Path file, Set<String> recorded) {
        this.file = file;
        this.recorded = recorded;
    }

    /** The file of a module, by the name of the module. */
    public static ApiFile of(String module) {
        return of(Repository.root().resolve("api").resolve(module + ".txt"));
    }

    static ApiFile of(Path file) {
        Set<String> recorded = Repository.read(file)
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith(COMMENT))
                .collect(Collectors.toCollection(TreeSet::new));
        return new ApiFile(file, recorded);
    }

    /**
     * Compares the recorded API with what the module offers.
     *
     * @throws AssertionError if something recorded is missing, if implementations by users would no longer compile, or if
     *     something new is not recorded
     */
    public void verify(PublicApi api) {
        verifyNothingIsMissing(api);
        verifyImplementationsStayComplete(api);
        Set<String> added = new TreeSet<>(api.elements());
        added.removeAll(recorded);
        if (added.isEmpty()) {
            return;
        }
        if (!Repository.isWriting()) {
            throw new AssertionError(text(
                    file + " lacks these elements. If they are meant for users, add them with " + Repository.WRITE
                            + ":",
                    added));
        }
        added.addAll(recorded);
        added.removeIf(element -> !api.isThere(element)); // a method that is no longer abstract, for example
        write(added);
    }

    private void verifyNothingIsMissing(PublicApi api) {
        List<String> removed =
                recorded.stream().filter(element -> !api.offers(element)).toList();
        if (!removed.isEmpty()) {
            throw new AssertionError(text(
                    "Programs written against earlier releases use these elements of " + file
                            + ". Keep them, and deprecate them if they have a successor:",
                    removed));
        }
    }

    private void verifyImplementationsStayComplete(PublicApi api) {
        List<String> demanded = api.elements().stream()
                .filter(element -> !recorded.contains(element) && PublicApi.isDemandOnKnownType(element, recorded))
                .toList();
        if (!demanded.isEmpty()) {
            throw new AssertionError(text(
                    "Implementations by users lack these methods. Give them a default implementation, or attributes of"
                            + " annotations a default value:",
                    demanded));
        }
    }

    private void write(Collection<String> elements) {
        List<String> lines = new ArrayList<>(Repository.read(file)
                .lines()
                .filter(line -> line.startsWith(COMMENT))
                .toList());
        lines.addAll(elements);
        try {
            Files.write(file, lines);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String text(String message, Collection<String> elements) {
        return message + elements.stream().collect(Collectors.joining("\n  ", "\n  ", ""));
    }
}
