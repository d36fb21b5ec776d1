package io.distsync.benchmarks;

import io.distsync.benchmarks.cache.CacheComparisons;
import io.distsync.benchmarks.event.EventComparisons;
import io.distsync.benchmarks.lock.LockComparisons;
import io.distsync.benchmarks.page.FiguresPage;
import io.distsync.benchmarks.postgres.PostgresComparisons;
import io.distsync.benchmarks.raft.RaftComparisons;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Figures;
import io.distsync.benchmarks.state.StateComparisons;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/** Runs comparisons and prints one Markdown table. {@link CommandLine#USAGE} describes the arguments. */
public final class Benchmarks {

    private Benchmarks() {}

    /** Exits with status 1 if a comparison fails, and with status 2 if the arguments are invalid. */
    public static void main(String[] arguments) {
        PrintStream out = new PrintStream(System.out, true, StandardCharsets.UTF_8);
        // A contender may have left non-daemon threads.
        System.exit(run(all(), List.of(arguments), out, System.err));
    }

    /** Returns every comparison. */
    public static List<Comparison> all() {
        return Stream.of(
                        StateComparisons.all(),
                        LockComparisons.all(),
                        CacheComparisons.all(),
                        EventComparisons.all(),
                        RaftComparisons.all(),
                        PostgresComparisons.all())
                .flatMap(List::stream)
                .toList();
    }

    static int run(List<Comparison> available, List<String> arguments, PrintStream out, PrintStream err) {
        if (arguments.equals(List.of("list"))) {
            available.forEach(out::println);
            return 0;
        }
        if (arguments.equals(List.of("page")) || arguments.equals(List.of("page", "--resume"))) {
            return writePage(arguments.size() == 2, out, err);
        }
        CommandLine command;
        try {
            command = CommandLine.parse(available, arguments);
        } catch (IllegalArgumentException e) {
            err.println(e.getMessage() + "\n" + CommandLine.USAGE);
            return 2;
        }
        return compare(command, out, err);
    }

    private static int writePage(boolean resume, PrintStream out, PrintStream err) {
        try {
            FiguresPage.write(resume, out);
            return 0;
        } catch (IOException | RuntimeException e) {
            e.printStackTrace(err);
            return 1;
        }
    }

    /** A failed comparison gets no row. The later comparisons still run. */
    private static int compare(CommandLine command, PrintStream out, PrintStream err) {
        int status = 0;
        out.println(Figures.HEADER);
        for (Comparison comparison : command.comparisons()) {
            try {
                out.println(command.rounds().run(comparison).row());
            } catch (RuntimeException e) {
                e.printStackTrace(err);
                status = 1;
            }
        }
        return status;
    }
}
