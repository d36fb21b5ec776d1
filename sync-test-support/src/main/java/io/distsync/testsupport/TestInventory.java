package io.distsync.testsupport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Lists the tests of a run in {@code *.inventory} files beside their {@linkplain TestLogs logs}, if the system property
 * {@value #ENABLED} is true. Each line has the top-level class and the unique id of one test.
 *
 * <p>{@code .ci/full} compares the list of a dry run with those of its parts. Surefire's reports cannot serve for that,
 * because a dry run reports no parameterized test.
 */
public final class TestInventory implements TestExecutionListener {

    static final String ENABLED = "sync.test.inventory";

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        if (!Boolean.getBoolean(ENABLED)) {
            return;
        }
        try {
            Path directory = Files.createDirectories(Path.of(System.getProperty(TestLogs.DIRECTORY)));
            Files.write(Files.createTempFile(directory, null, ".inventory"), lines(plan));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static List<String> lines(TestPlan plan) {
        return plan.getRoots().stream()
                .flatMap(engine -> plan.getChildren(engine).stream())
                .flatMap(type -> leaves(plan, type).map(test -> className(type) + " " + test.getUniqueId()))
                .toList();
    }

    private static Stream<TestIdentifier> leaves(TestPlan plan, TestIdentifier node) {
        return plan.getChildren(node).isEmpty()
                ? Stream.of(node)
                : plan.getChildren(node).stream().flatMap(child -> leaves(plan, child));
    }

    private static String className(TestIdentifier type) {
        return ((ClassSource) type.getSource().orElseThrow()).getClassName();
    }
}
