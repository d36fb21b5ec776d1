package io.distsync.boot.internal.injection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.BDDMockito.given;

import io.distsync.DistributedSync;
import io.distsync.boot.autoconfigure.AppState;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.stereotype.Component;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** Tests that an application can mock an injected handle. */
@SpringJUnitConfig
@TestPropertySource(properties = "sync.mode=local")
class MockedHandleTest {

    @MockitoBean
    private DistributedSync<AppState> handle;

    @Autowired
    private Reader reader;

    @Test
    void mockIsInjectedInsteadOfTheHandle() {
        given(handle.get()).willReturn(new AppState(5, "mocked"));
        assertThat(reader.sync().get()).isEqualTo(new AppState(5, "mocked"));
    }

    @Component
    record Reader(DistributedSync<AppState> sync) {}

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(SyncAutoConfiguration.class)
    @Import(Reader.class)
    static class App {}
}
