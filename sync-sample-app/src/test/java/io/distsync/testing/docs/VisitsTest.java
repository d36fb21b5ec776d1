package io.distsync.testing.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.DistributedSync;
import io.distsync.boot.test.AutoConfigureSync;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@AutoConfigureSync
class VisitsTest {

    @Autowired
    private VisitsController controller;

    @Autowired
    private DistributedSync<Visits> visits;

    @Test
    void visitsAreCounted() {
        controller.visit();
        controller.visit();

        assertThat(visits.get()).isEqualTo(new Visits(2));
    }

    @Test
    void visitsBeginAtZero() {
        assertThat(controller.visits()).isEqualTo(new Visits(0));
    }
}
