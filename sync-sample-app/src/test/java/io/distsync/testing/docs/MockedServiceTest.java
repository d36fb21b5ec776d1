package io.distsync.testing.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncService;
import io.distsync.boot.test.AutoConfigureSync;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

@SpringBootTest
@AutoConfigureSync
class MockedServiceTest {

    @MockitoBean
    private SyncService sync;

    @Autowired
    private VisitsController controller;

    @Test
    void injectedHandleKeepsARealService() {
        controller.visit();

        assertThat(controller.visits()).isEqualTo(new Visits(1));
        assertThat(sync.fetchLatest(Visits.class)).as("the answer of the mock").isEmpty();
    }
}
