package io.distsync.benchmarks.page;

import io.distsync.benchmarks.runner.Figures;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The table of a README. Each workload has distsync, the best library that runs the update in the application, and the best script.
 *
 * @param workloads the titles of the rows
 */
record ReadmeTable(Path file, String header, List<String> workloads) {

    static final List<ReadmeTable> LANGUAGES = List.of(
            new ReadmeTable(
                    Path.of("README.md"),
                    "| Workload | distsync | Best library | Best Lua script |\n|---|---|---|---|",
                    List.of("One thread", "Hot key", "Random keys", "Slow functions", "Transfers", "Listener")),
            new ReadmeTable(
                    Path.of("README.zh-CN.md"),
                    "| 场景 | distsync | 最快的库 | 最快的 Lua 脚本 |\n|---|---|---|---|",
                    List.of("单线程", "热点 key", "随机 key", "慢函数", "转账", "监听延迟")));

    /** @param figures one for each of the workloads */
    Stream<String> rows(List<Figures> figures) {
        return IntStream.range(0, workloads.size())
                .mapToObj(row -> "| %s | %s | %s | %s |"
                        .formatted(
                                workloads.get(row),
                                figures.get(row).median(0),
                                best(figures.get(row), ReadmeTable::isLibrary),
                                best(figures.get(row), name -> name.startsWith("Lua"))));
    }

    private static boolean isLibrary(String name) {
        return Stream.of("distsync", "Lua", "EntryProcessor").noneMatch(name::contains);
    }

    /** Returns an empty cell if no such contender has run. */
    private static String best(Figures figures, Predicate<String> names) {
        return IntStream.range(MapTable.FIRST_PEER, figures.values().size())
                .boxed()
                .filter(peer ->
                        names.test(figures.comparison().contenders().get(peer).name()))
                .max(Comparator.comparingDouble(peer -> LibraryTable.speed(figures, peer)))
                .map(figures::median)
                .orElse("");
    }
}
