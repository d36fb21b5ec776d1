package io.distsync.job;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.distsync.backend.PayloadFormat;
import io.distsync.codec.Codec;
import io.distsync.codec.JacksonCodec;
import io.distsync.job.StoredJobEntry.Definition;
import io.distsync.job.StoredJobEntry.HistoryItem;
import io.distsync.job.StoredJobEntry.Progress;
import io.distsync.job.StoredJobEntry.Run;
import io.distsync.job.StoredJobEntry.State;
import io.distsync.testsupport.random.RandomTrials;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.json.JsonMapper;

/** Pins the keys and values that jobs store. Nodes of different releases and with different mappers share them. */
class StoredJobFormatTest {

    private static final Map<StoredJobEntry, String> STORED = Map.of(
            StoredJobEntry.of(new Definition("fixed rate 1 s", 1, 2, true, 3)),
            """
            {"definition":{"schedule":"fixed rate 1 s","since":1,"firstDue":2,"paused":true,"requested":3},\
            "state":null,"holder":null,"record":null}""",
            StoredJobEntry.of(new State(
                    new Progress(1, 2, 3), new Run(4, false, 5, 6, 7, "a", 8), null, "s", Long.MAX_VALUE, 0, 9)),
            """
            {"definition":null,"state":{"progress":{"due":1,"ended":2,"request":3},\
            "run":{"due":4,"manual":false,"attempt":5,"failures":6,"losses":7,"node":"a","time":8},\
            "postponed":null,"schedule":"s","next":9223372036854775807,"failures":0,"records":9},"holder":null,"record":null}""",
            StoredJobEntry.ofHolder("a"),
            """
            {"definition":null,"state":null,"holder":"a","record":null}""",
            StoredJobEntry.of(new HistoryItem(1, true, 2, "a", 3, 4, JobOutcome.TIMED_OUT, false, "")),
            """
            {"definition":null,"state":null,"holder":null,"record":{"due":1,"manual":true,"attempt":2,"node":"a",\
            "started":3,"ended":4,"outcome":"TIMED_OUT","finished":false,"detail":""}}""");

    static Stream<Named<Codec>> codecs() {
        JsonMapper webMapper = JsonMapper.builder()
                .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                .changeDefaultPropertyInclusion(any -> any.withValueInclusion(JsonInclude.Include.NON_DEFAULT))
                .enable(SerializationFeature.INDENT_OUTPUT, SerializationFeature.WRAP_ROOT_VALUE)
                .enable(EnumFeature.WRITE_ENUMS_USING_INDEX)
                .enable(JsonWriteFeature.WRITE_NUMBERS_AS_STRINGS)
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
        return Stream.of(Named.of("default", Codec.json()), Named.of("web settings", JacksonCodec.using(webMapper)));
    }

    @ParameterizedTest
    @MethodSource("codecs")
    void valuesKeepTheirJson(Codec codec) {
        PayloadFormat<StoredJobEntry> format = codec.format(StoredJobEntry.class);

        STORED.forEach((entry, json) -> {
            assertThat(new String(format.encode(entry), UTF_8)).isEqualTo(json);
            assertThat(format.decode(json.getBytes(UTF_8))).isEqualTo(entry);
            assertThat(format.decode(json.replace("{", "{\"later\":1,").getBytes(UTF_8)))
                    .isEqualTo(entry);
        });
    }

    @Test
    void outcomesKeepTheirNames() {
        assertThat(JobOutcome.values())
                .extracting(JobOutcome::name)
                .contains("SUCCEEDED", "SKIPPED", "FAILED", "TIMED_OUT", "LOST", "INTERRUPTED", "MISSED");
    }

    @Test
    void keysKeepTheirForm() {
        Slot shard = new Slot("a/b", 16, 3);

        assertThat(Slot.DEFINITION).isEqualTo("job/");
        assertThat(shard.key(Slot.STATE)).isEqualTo("state/a/b/16/3");
        assertThat(shard.key(Slot.LEASE)).isEqualTo("lease/a/b/16/3");
        assertThat(shard.historyKey(6)).isEqualTo("history/a/b/16/3/2");
        assertThat(new Slot("a", 0, 0).historyKey(47)).isEqualTo("history/a/0/0/7");
    }

    @Test
    void keyYieldsItsSlotWhateverTheName() {
        RandomTrials.run(500, random -> {
            Slot slot = new Slot(random.text(1, 12, "/01aé"), random.below(10_001), random.below(10_000));

            assertThat(Slot.parse(Slot.STATE, slot.key(Slot.STATE))).isEqualTo(slot);
            assertThat(Slot.ofHistoryKey(slot.historyKey(random.between(0, Long.MAX_VALUE - 1))))
                    .isEqualTo(slot);
        });
    }

    @Test
    void historyIsBounded() {
        assertThat(LongStream.range(0, 100)
                        .mapToObj(new Slot("a", 0, 0)::historyKey)
                        .distinct())
                .hasSize(20);
        assertThat(LongStream.range(0, 100)
                        .mapToObj(new Slot("a", 2, 1)::historyKey)
                        .distinct())
                .hasSize(4);
    }
}
