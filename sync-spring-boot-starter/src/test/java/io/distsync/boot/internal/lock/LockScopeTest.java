package io.distsync.boot.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;

import io.distsync.lock.LockGrant;
import io.distsync.testsupport.tier.SlowTest;
import org.junit.jupiter.api.Test;

@SlowTest
class LockScopeTest {

    @Test
    void reenterReturnsNullIfGrantIsLostConcurrently() {
        LockGrant grant = mock();
        given(grant.reenter()).willThrow(new IllegalStateException("lost"));

        assertThat(new LockScope(grant).reenter()).isNull();
    }
}
