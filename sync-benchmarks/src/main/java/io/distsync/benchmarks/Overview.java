package io.distsync.benchmarks;

import io.distsync.testsupport.kafka.KafkaProcess;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import org.slf4j.LoggerFactory;

/**
 * Compares distsync with alternatives under growing workloads and writes tables and charts. Each round measures all
 * contenders of a question in turn, each in a new JVM. Every second round reverses the order.
 *
 * <p>Arguments: question names (default: all), {@code --rounds n} (default: 3), {@code --to directory} (the location of
 * {@code benchmarks.md}), and {@code --quick} for a smoke run in this JVM, whose figures are meaningless.
 */
public final class Overview {

    /** The generated section of the document. */
    static final Section SECTION = new Section("overview");

    private static final Path DEFAULT_DIRECTORY = Path.of("sync-benchmarks", "target", "overview");
    private static final String DOCUMENT = "benchmarks.md";
    private static final String FOLDER = "benchmarks";

    /** The first point of each process needs a longer warm-up for JIT compilation. */
    private static final Timing FIRST = new Timing(4_000, 1_000);

    private static final Timing NEXT = new Timing(500, 1_000);
    private static final Timing QUICK = new Timing(100, 100);

    private final List<Question> questions;
    private final int rounds;
    private final boolean quick;
    private final double loadAtStart =
            ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();

    Overview(List<Question> questions, int rounds, boolean quick) {
        if (rounds < 1) {
            throw new IllegalArgumentException("--rounds must be at least 1, but is " + rounds);
        }
        this.questions = List.copyOf(questions);
        this.rounds = rounds;
        this.quick = quick;
    }

    public static void main(String[] arguments) {
        int status = 1;
        try {
            run(arguments);
            status = 0;
        } catch (Exception | Error e) {
            LoggerFactory.getLogger(Overview.class).error("The benchmark run failed", e);
        }
        System.exit(status); // a contender may have left non-daemon threads
    }

    private static void run(String[] arguments) throws Exception {
        int rounds = 3;
        boolean quick = false;
        Path directory = DEFAULT_DIRECTORY;
        List<String> names = new ArrayList<>();
        Deque<String> rest = new ArrayDeque<>(List.of(arguments));
        while (!rest.isEmpty()) {
            String argument = rest.remove();
            switch (argument) {
                case "--rounds" -> rounds = Integer.parseInt(rest.remove());
                case "--to" -> directory = Path.of(rest.remove());
                case "--quick" -> quick = true;
                default -> names.add(argument);
            }
        }
        Overview overview = new Overview(chosen(names), quick ? 1 : rounds, quick);
        try (KafkaProcess kafka = KafkaProcess.launchToMeasure(Contender.LONG_SESSION_TIMEOUT);
                ZooKeeperProcess zooKeeper = ZooKeeperProcess.launch()) {
            overview.write(
                    directory, overview.measure(new SharedServers(kafka.bootstrapServers(), zooKeeper.address())));
        }
    }

    static List<Question> chosen(List<String> names) {
        List<Question> all = Question.all();
        List<String> known = all.stream().map(Question::name).toList();
        if (!known.containsAll(names)) {
            throw new IllegalArgumentException("Unknown question. Available: " + known + "; requested: " + names);
        }
        return all.stream()
                .filter(question -> names.isEmpty() || names.contains(question.name()))
                .toList();
    }

    // --- measuring ---------------------------------------------------------------------------------------------------

    List<Findings> measure(SharedServers sharedServers) {
        List<Findings> all = new ArrayList<>();
        for (Question question : questions) {
            Findings findings = new Findings(question);
            for (int round = 0; round < rounds; round++) {
                for (Competitor competitor : inTurn(question.competitors(), round)) {
                    measure(question, competitor, round, sharedServers, findings);
                }
            }
            all.add(findings);
        }
        return all;
    }

    private static <T> List<T> inTurn(List<T> all, int round) {
        List<T> order = new ArrayList<>(all);
        if (round % 2 == 1) {
            Collections.reverse(order); // cancels out drift in machine speed
        }
        return order;
    }

    private void measure(
            Question question, Competitor competitor, int round, SharedServers sharedServers, Findings findings) {
        List<Integer> points = competitor.points().stream()
                .filter(point -> !quick || question.quick().contains(point))
                .toList();
        String where = question.name() + ", " + competitor.label();
        try (CompetitorProcess process = quick ? null : CompetitorProcess.start(question, competitor, sharedServers)) {
            boolean first = true;
            for (int point : inTurn(points, round)) {
                where = question.name() + ", " + competitor.label() + ", "
                        + question.point().apply(point);
                double value = process == null
                        ? competitor.gauge().measure(sharedServers, point, QUICK)
                        : process.measure(point, first || competitor.forksPerPoint() ? FIRST : NEXT);
                first = false;
                findings.add(competitor, point, value);
                System.out.printf(
                        Locale.ROOT,
                        "round %d, %s: %s%n",
                        round + 1,
                        where,
                        question.unit().format(value));
            }
        } catch (Exception e) {
            throw new IllegalStateException("round " + (round + 1) + ", " + where, e);
        }
    }

    // --- writing -----------------------------------------------------------------------------------------------------

    /** Writes the charts and the CSV file, and replaces the generated section. Creates the document if necessary. */
    void write(Path directory, List<Findings> all) throws IOException {
        Path folder = Files.createDirectories(directory.resolve(FOLDER));
        StringBuilder text = new StringBuilder(conditions());
        StringBuilder csv = new StringBuilder(Findings.CSV_HEADING);
        for (Findings each : all) {
            text.append("\n\n").append(each.markdown(FOLDER).strip());
            csv.append(each.csv());
            for (var chart : each.charts().entrySet()) {
                Files.writeString(folder.resolve(chart.getKey()), chart.getValue());
            }
        }
        Files.writeString(folder.resolve("overview.csv"), csv);
        Path document = directory.resolve(DOCUMENT);
        Files.writeString(
                document,
                Files.exists(document)
                        ? SECTION.replacedIn(Files.readString(document), text.toString())
                        : SECTION.alone(text.toString()));
        System.out.println("Wrote " + document);
    }

    private String conditions() {
        String spans = quick
                ? "Smoke run in one JVM; the figures do not indicate performance."
                : String.format(
                        Locale.ROOT,
                        "Each contender runs in a separate JVM, with a warm-up of %d ms before its first"
                                + " point and %d ms before each later point. Each measurement lasts %d ms.",
                        FIRST.warmUpMillis(),
                        NEXT.warmUpMillis(),
                        NEXT.millis());
        return String.format(
                Locale.ROOT,
                "%s; %s %s, JDK %s, %d processors, load at the start %.1f; rounds: %d. %s Raw data: [overview.csv](%s/overview.csv).",
                LocalDate.now(ZoneOffset.UTC),
                System.getProperty("os.name"),
                System.getProperty("os.arch"),
                System.getProperty("java.vm.version"),
                Runtime.getRuntime().availableProcessors(),
                loadAtStart,
                rounds,
                spans,
                FOLDER);
    }
}
