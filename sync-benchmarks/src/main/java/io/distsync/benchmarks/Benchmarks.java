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
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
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

    /** Returns every comparison except those of fleets. */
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
        if (arguments.equals(List.of("fleet", "list"))) {
            FleetCommand.parse(List.of()).selection().comparisons().forEach(out::println);
            return 0;
        }
        if (arguments.equals(List.of("page")) || arguments.equals(List.of("page", "--resume"))) {
            return writePage(arguments.size() == 2, out, err);
        }
        try {
            if (arguments.indexOf("fleet") == 0) {
                return compareFleets(FleetCommand.parse(arguments.subList(1, arguments.size())), out, err);
            }
            CommandLine command = CommandLine.parse(available, arguments);
            out.println(Figures.HEADER);
            return compare(command, figures -> out.println(figures.row()), err);
        } catch (IllegalArgumentException e) {
            err.println(e.getMessage() + "\n" + CommandLine.USAGE);
            return 2;
        }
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

    /** A failed comparison leaves the manual unchanged. */
    private static int compareFleets(FleetCommand command, PrintStream out, PrintStream err) {
        List<String> rows = new ArrayList<>();
        out.println(Figures.COST_HEADER);
        int status = compare(
                command.selection(),
                figures -> {
                    rows.add(figures.costRows());
                    out.println(figures.costRows());
                },
                err);
        try {
            if (status == 0 && command.write()) {
                FiguresPage.writeFleets(command.caption(), rows);
            }
            return status;
        } catch (IOException | RuntimeException e) {
            e.printStackTrace(err);
            return 1;
        }
    }

    /** A failed comparison gets no row. The later comparisons still run. */
    private static int compare(CommandLine command, Consumer<Figures> table, PrintStream err) {
        int status = 0;
        for (Comparison comparison : command.comparisons()) {
            try {
                table.accept(command.rounds().run(comparison));
            } catch (RuntimeException e) {
                e.printStackTrace(err);
                status = 1;
            }
        }
        return status;
    }
}
