package io.distsync.testing.docs;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.then;
import static org.mockito.BDDMockito.willThrow;

import io.distsync.boot.test.AutoConfigureSync;
import io.distsync.boot.test.SyncTestJobs;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

@SpringBootTest
@AutoConfigureSync
class InvoicesTest {

    @Autowired
    private SyncTestJobs jobs;

    @MockitoBean
    private Billing billing;

    @Test
    void invoicesAreSentEachNight() {
        jobs.restartAt(Instant.parse("2030-01-01T12:00:00Z"));

        jobs.advance(Duration.ofDays(2));

        then(billing).should().sendUpTo(Instant.parse("2030-01-02T02:00:00Z"));
        then(billing).should().sendUpTo(Instant.parse("2030-01-03T02:00:00Z"));
    }

    @Test
    void failureReachesTheTest() {
        willThrow(new IllegalStateException("no mail server")).given(billing).sendUpTo(any());

        assertThatIllegalStateException().isThrownBy(() -> jobs.run("invoices"));
    }
}
