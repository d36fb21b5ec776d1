package io.distsync.testing.docs;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;

import io.distsync.DistributedSync;
import io.distsync.boot.test.AutoConfigureSync;
import io.distsync.error.DeadlineExceededException;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

@SpringBootTest
@AutoConfigureSync
class OutageTest {

    @MockitoBean
    private DistributedSync<Visits> visits;

    @Autowired
    private VisitsController controller;

    @Test
    void visitFailsDuringAnOutage() {
        given(visits.update(any())).willThrow(new DeadlineExceededException("the store is unreachable"));

        assertThatThrownBy(controller::visit).isInstanceOf(DeadlineExceededException.class);
    }
}
