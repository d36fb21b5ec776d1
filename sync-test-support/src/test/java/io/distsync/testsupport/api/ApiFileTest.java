package io.distsync.testsupport.api;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ApiFileTest {

    private static final String TYPE = "type a.Shape interface";
    private static final String AREA = "method a.Shape.area(): double abstract";
    private static final String NAME = "method a.Shape.name(): String final";

    @TempDir
    private Path folder;

    private ApiFile recorded;

    @BeforeEach
    void record() throws IOException {
        Path file = folder.resolve("module.txt");
        Files.write(file, List.of("# comment", TYPE, AREA, NAME));
        recorded = ApiFile.of(file);
    }

    @Test
    void unchangedApiPasses() {
        assertThatCode(() -> recorded.verify(api(TYPE, AREA, NAME))).doesNotThrowAnyException();
    }

    @Test
    void failureListsTheRemovedAndTheNewElements() {
        assertThatThrownBy(() -> recorded.verify(api(TYPE, AREA, "type a.Circle record")))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("-Dsync.test.docs=write")
                .hasMessageEndingWith(":\n- " + NAME + "\n+ type a.Circle record");
    }

    private static PublicApi api(String... elements) {
        PublicApi api = PublicApi.ofModule(ApiFileTest.class, type -> false);
        List.of(elements).forEach(api::add);
        return api;
    }
}
