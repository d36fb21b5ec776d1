package io.distsync.testing.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;

import io.distsync.DistributedSync;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.webmvc.test.autoconfigure.WebMvcTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.web.servlet.assertj.MockMvcTester;

@WebMvcTest(VisitsController.class)
class MockedVisitsTest {

    @MockitoBean
    private DistributedSync<Visits> visits;

    @Autowired
    private MockMvcTester mvc;

    @Test
    void visitsAreShown() {
        given(visits.get()).willReturn(new Visits(7));

        assertThat(mvc.get().uri("/visits")).hasBodyTextEqualTo("{\"count\":7}");
    }
}
