package io.distsync.testsupport;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/**
 * Sends the output of each test class to a file, and prints the paths of the files of failed classes after the last
 * test. The system property {@value #DIRECTORY} names the directory. Without it, the output stays on the console.
 *
 * <p>Surefire's {@code redirectTestOutputToFile} neither names the file after a failure nor marks where each test
 * begins.
 */
public final class TestLogs implements LauncherSessionListener {

    static final String DIRECTORY = "sync.test.logs";

    private final Set<Path> failed = new LinkedHashSet<>();
    private final PrintStream console;

    /** Prints the paths to the error stream of the process, which Maven shows. */
    public TestLogs() {
        this(new PrintStream(new FileOutputStream(FileDescriptor.err), true, Charset.defaultCharset()));
    }

    TestLogs(PrintStream console) {
        this.console = console;
    }

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        String directory = System.getProperty(DIRECTORY, "");
        if (!directory.isEmpty()) {
            session.getLauncher().registerTestExecutionListeners(new Redirection(Path.of(directory)));
        }
    }

    @Override
    public void launcherSessionClosed(LauncherSession session) {
        failed.forEach(log -> console.println("Log of a failed test: " + log));
    }

    /** The last file stays open, so that it also receives the output of shutdown hooks. */
    private final class Redirection implements TestExecutionListener {

        private final Path directory;
        private final CurrentFile file = new CurrentFile();
        private final PrintStream output = new PrintStream(file, true, Charset.defaultCharset());
        private @Nullable Path log;

        Redirection(Path directory) {
            this.directory = directory;
        }

        @Override
        public void executionStarted(TestIdentifier test) {
            boolean childOfEngine = test.getUniqueIdObject().getSegments().size() == 2;
            if (childOfEngine && test.getSource().orElse(null) instanceof ClassSource source) {
                log = directory.resolve(source.getClassName() + ".log");
                file.switchTo(log);
                System.setOut(output);
                System.setErr(output);
            } else if (test.getParentId().isPresent()) {
                output.println("== " + test.getLegacyReportingName());
            }
        }

        @Override
        public void executionFinished(TestIdentifier test, TestExecutionResult result) {
            if (result.getStatus() == TestExecutionResult.Status.FAILED && log != null) {
                failed.add(log);
                output.println("== FAILED: " + test.getLegacyReportingName());
                result.getThrowable().ifPresent(failure -> failure.printStackTrace(output));
            }
        }
    }

    /** One stream for all files, because some loggers keep the first {@code System.err} that they see. */
    private static final class CurrentFile extends OutputStream {

        private OutputStream target = nullOutputStream();

        synchronized void switchTo(Path file) {
            try {
                target.close();
                Files.createDirectories(file.resolveSibling(""));
                // Unlike a channel, this stream stays open if an interrupted thread writes to it.
                target = new FileOutputStream(file.toFile());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public synchronized void write(int value) throws IOException {
            target.write(value);
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
            target.write(bytes, offset, length);
        }
    }
}
