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
 * The recorded public API of a module: a text file with one line per element, in which a review sees each change. A
 * difference fails the build until {@code -Dsync.test.docs=write} has recorded it.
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
     * @throws AssertionError if they differ, and the build does not write documents
     */
    public void verify(PublicApi api) {
        if (Repository.isWriting()) {
            write(api.elements());
        } else if (!recorded.equals(api.elements())) {
            throw new AssertionError("The API differs from " + file + ". If that is intended, record it with "
                    + Repository.WRITE + ", and give each break an upgrade step in the changelog:"
                    + difference("-", recorded, api.elements()) + difference("+", api.elements(), recorded));
        }
    }

    private static String difference(String sign, Set<String> elements, Set<String> others) {
        return elements.stream()
                .filter(element -> !others.contains(element))
                .map(element -> "\n" + sign + " " + element)
                .collect(Collectors.joining());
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
}
