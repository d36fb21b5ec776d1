package io.distsync.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A JVM that follows a {@link Lifeline}.
 *
 * @param logStart the size that the log had before this JVM started
 */
record Child(Process process, Path log, long logStart) {

    private static final int LAST_LINES = 15;

    /** Asks for an orderly shutdown. Windows has no signal for that. */
    void stop() {
        try {
            process.getOutputStream().write('\n');
            process.getOutputStream().flush();
        } catch (IOException e) {
            kill(); // The JVM no longer reads its input.
        }
    }

    /** Uses the handle, because {@link Process#destroyForcibly} would also {@linkplain #abandon close the input}. */
    void kill() {
        process.toHandle().destroyForcibly();
    }

    /** Tells the JVM that the whole cluster ends. */
    void abandon() {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            kill();
        }
    }

    /** Waits for the end of the JVM, and kills it and its descendants after the limit. */
    void awaitEnd(Duration limit) {
        process.onExit()
                .completeOnTimeout(process, limit.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        if (process.isAlive()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            kill();
            process.onExit().join();
        }
    }

    /** Returns the end of the log, without the stack frames that would displace the cause of a failure. */
    String lastOutput() {
        try (InputStream input = Files.newInputStream(log)) {
            input.skipNBytes(logStart);
            List<String> lines = new String(input.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.matches("\\s+(at |\\.\\.\\. \\d+ ).*"))
                    .toList();
            return "The end of " + log + ":\n\n"
                    + String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size()));
        } catch (IOException e) {
            return "The log is not readable: " + e;
        }
    }
}
