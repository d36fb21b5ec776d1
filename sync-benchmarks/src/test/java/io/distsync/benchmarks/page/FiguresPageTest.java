package io.distsync.benchmarks.page;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.benchmarks.Benchmarks;
import io.distsync.benchmarks.runner.Comparison;
import io.distsync.benchmarks.runner.Contender;
import io.distsync.benchmarks.runner.Cost;
import io.distsync.benchmarks.runner.Figures;
import io.distsync.benchmarks.runner.Metric;
import io.distsync.benchmarks.runner.Timeline;
import io.distsync.benchmarks.runner.Trial;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;
import tools.jackson.databind.json.JsonMapper;

class FiguresPageTest {

    private static final List<Double> SECONDS = List.of(0.0, 5.0, 15.0, 20.0, 24.0, 28.0);

    /** The first peer is the better one at the start, and the second in the steady state. */
    private static final MeasuredRow RATES = new MeasuredRow(
            Row.named("hot-key"),
            new Timeline(
                    Metric.RATE,
                    List.of("distsync", "early", "late"),
                    SECONDS,
                    List.of(
                            List.of(100.0, 300.0, 1e9, 4_000.0, 6_000.0, 9_000.0),
                            List.of(500.0, 500.0, 1.0, 500.0, 500.0, 500.0),
                            List.of(100.0, 100.0, 1.0, 1_000.0, 1_000.0, 1_000.0))));

    @Test
    void rowShowsTheUsualAndTheBestSteadyPeerAndIgnoresTheWarmUp() {
        assertThat(RATES.steady().markdown())
                .isEqualTo("| Hot key | Redis | 6,000/s | early 500/s | **12** (8–18) | late 1,000/s | **6** (4–9) |");
    }

    @Test
    void rowsThatWereNotMeasuredKeepTheirFigures() {
        String page =
                "| One thread | Redis | old |\n| One thread | Kafka | old |\n| One thread, Kafka, 1 node | other |";

        assertThat(FiguresPage.merge(List.of("| One thread | Kafka | new |"), page))
                .containsExactly("| One thread | Redis | old |", "| One thread | Kafka | new |");
    }

    @Test
    void chartShowsTheSpeedUpAgainstTheStrongestPeer() {
        assertThat(Charts.speedUps(List.of(RATES.steady().markdown()))).contains(">Hot key, Redis<", ">6<");
    }

    @Test
    void fleetHasASpeedUpForEachPeerAndShowsFailures() {
        assertThat(fleet().markdown().lines())
                .containsExactly(
                        "| One lock | distsync | 200/s | 12 ms | 2.5 | 3 |  |",
                        "|  | fast | 400/s | 12 ms | 2.5 | 3 | **0.5** (0.5–0.5) |",
                        "|  | slow | 50/s | 6,000 ms, 2 failed | 9 | 3 | **4** (4–4) |");
    }

    @Test
    void libraryTableMarksHigherRatesAndShorterTimesOfThePeers() {
        assertThat(libraries().medians())
                .contains(
                        "| distsync, cold | 3/s | 3/s | 3/s | 0.003 µs |",
                        "| Redisson | 1/s | 1/s | 1/s | **0.001 µs** |",
                        "| Lua | **8/s** | **8/s** | **8/s** | 0.008 µs |");
    }

    @Test
    void summaryHasTheBestLibraryOfEachWorkloadThatRunsInTheApplication() {
        ReadmeTable table = new ReadmeTable(Path.of("README.md"), "", List.of("rate", "time"));

        assertThat(table.rows(List.of(libraries().hotKey(), libraries().listener())))
                .containsExactly("| rate | 2/s | 4/s | 8/s |", "| time | 0.002 µs | 0.001 µs | 0.008 µs |");
    }

    @Test
    void speedUpsReferToAWarmAndAColdCache() {
        assertThat(MapTable.rows(libraries().randomKeys()))
                .contains("|  | Hazelcast | 4/s | 2.5 | 0.5 (0.5–0.5) | 0.75 (0.75–0.75) |");
    }

    @Test
    void callHasBothFiguresAndItsTitleWithoutTheMode() {
        Comparison call = new Comparison(
                "put-all", "`putAll` of 10,000 rows, Redis, 1 node", Metric.RATE, named("distsync", "peer"));

        assertThat(CallTable.row(new Figures(call, List.of(List.of(2.0), List.of(8.0)), List.of())))
                .isEqualTo("| `putAll` of 10,000 rows | 2/s | 8/s | 0.25 (0.25–0.25) |");
    }

    private static LibraryTable libraries() {
        List<Contender> contenders = named(
                "distsync", "distsync, cold", "distsync, option", "Redisson", "Hazelcast", "EntryProcessor", "Lua");
        List<List<Double>> values =
                Stream.of(2.0, 3.0, 5.0, 1.0, 4.0, 9.0, 8.0).map(List::of).toList();
        List<Cost> costs = Collections.nCopies(values.size(), new Cost(10, 25, 0, 3, 0, 1, List.of()));
        Figures rates = new Figures(new Comparison("keys", "Keys", Metric.RATE, contenders), values, costs);
        return new LibraryTable(
                rates,
                rates,
                rates,
                new Figures(new Comparison("listener", "Listener", Metric.TIME, contenders), values, costs));
    }

    private static List<Contender> named(String... names) {
        return Stream.of(names)
                .map(name -> new Contender(name, fixture -> Trial.ofRate(List.of(), count -> {})))
                .toList();
    }

    @Test
    void everyFleetOfThePageExists() {
        assertThat(Benchmarks.fleets(OptionalInt.empty(), Duration.ZERO))
                .extracting(Comparison::name)
                .doesNotHaveDuplicates()
                .containsAll(FleetRuns.SINGLE_NODES)
                .containsAll(FleetRuns.ROOMY)
                .containsAll(FleetRuns.WARM_UP);
    }

    @Test
    void longerTimeIsALoss() {
        Timeline times = new Timeline(
                Metric.TIME,
                List.of("distsync", "script"),
                SECONDS,
                List.of(Collections.nCopies(6, 400_000.0), Collections.nCopies(6, 100_000.0)));

        assertThat(new MeasuredRow(Row.named("listener"), times).markdown())
                .isEqualTo("| Listener | Redis | 400 µs | script 100 µs | **0.25** (0.25–0.25) | the same |  |");
    }

    @Test
    void timelineSurvivesTheWayFromTheChildProcess() {
        String json = JsonMapper.shared().writeValueAsString(RATES.timeline());

        assertThat(JsonMapper.shared().readValue(json, Timeline.class)).isEqualTo(RATES.timeline());
    }

    @Test
    void everyRowNamesAComparisonAndItsPeers() {
        assertThat(Row.ALL)
                .filteredOn(row -> !row.peers().contains("etcd"))
                .allSatisfy(row -> assertThat(row.select().contenders())
                        .extracting(Contender::name)
                        .containsExactlyElementsOf(Stream.concat(Stream.of("distsync"), row.peers().stream())
                                .toList()));
        assertThat(Benchmarks.all())
                .extracting(Comparison::name)
                .containsAll(Row.ALL.stream().map(Row::comparison).toList());
    }

    @Test
    void onlyTheMarkedTextIsReplaced() {
        assertThat(FiguresPage.replace("a\n<!-- x -->\nold\n<!-- end of x -->\nb", "x", "new\n"))
                .isEqualTo("a\n<!-- x -->\n\nnew\n\n<!-- end of x -->\nb");
        assertThatThrownBy(() -> FiguresPage.replace("a\n<!-- x -->\n", "x", "new\n"))
                .hasMessageContaining("both comments for x");
    }

    @Test
    void chartsAreWellFormed() throws Exception {
        assertThat(count("rect", Charts.speedUps(List.of(RATES.markdown(), RATES.markdown()))))
                .as("background and bars")
                .isEqualTo(1 + 2);
        assertThat(count("rect", Charts.byNodes(List.of(new Charts.Series("Redis", List.of(fleet(), fleet()))))))
                .as("background, legend and bars")
                .isEqualTo(1 + 2 + 8);
    }

    private static FleetRow fleet() {
        List<Contender> contenders = named("distsync", "fast", "slow");
        Cost low = new Cost(10, 25, 0, 3, 0, 12_300_000, List.of());
        Cost high = new Cost(10, 90, 0, 3, 2, 6_000_000_000L, List.of());
        return new FleetRow(
                3,
                new Figures(
                        new Comparison("lock", "One lock", Metric.RATE, contenders),
                        List.of(List.of(200.0), List.of(400.0), List.of(50.0)),
                        List.of(low, low, high)));
    }

    private static int count(String element, String svg) throws Exception {
        return DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(svg)))
                .getElementsByTagName(element)
                .getLength();
    }
}
