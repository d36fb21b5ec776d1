package io.distsync.sample;

import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

import io.distsync.SyncService;
import io.distsync.election.SyncElections;
import io.distsync.error.RejectedException;
import io.distsync.registry.InstanceStatus;
import io.distsync.registry.Registration;
import io.distsync.registry.RegistrationOptions;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.mock.env.MockEnvironment;

/** Tests {@link NodeLifecycle} with a registration that the test completes. */
@ExtendWith(OutputCaptureExtension.class)
class NodeLifecycleTest {

    private final SyncService service = SyncService.local();
    private final SyncRegistry store = SyncRegistry.using(service);
    private final SyncElections candidates = SyncElections.using(service);
    private final SyncElections elections = mock(SyncElections.class, delegatesTo(candidates));
    private final SyncRegistry registry = mock(SyncRegistry.class, delegatesTo(store));
    private final CompletableFuture<Registration> pendingRegistration = new CompletableFuture<>();

    @AfterEach
    void close() {
        candidates.close();
        store.close();
        service.close();
    }

    private NodeLifecycle startLifecycle() {
        doReturn(pendingRegistration).when(registry).registerAsync(any(), any());
        NodeLifecycle lifecycle = new NodeLifecycle(
                registry, elections, new SampleProperties("tester", "localhost"), new MockEnvironment());
        lifecycle.start();
        return lifecycle;
    }

    @Test
    void stoppedNodeDoesNotJoinElectionAfterLateRegistration() {
        NodeLifecycle lifecycle = startLifecycle();
        lifecycle.stop();

        Registration late = store.register(
                ServiceInstance.of("sample", "localhost", 8080).withId("tester"), RegistrationOptions.defaults());
        pendingRegistration.complete(late);

        eventually().untilAsserted(() -> assertThat(late.instance().status()).isEqualTo(InstanceStatus.DRAINING));
        verify(elections, never()).join(any(), any());
    }

    @Test
    void rejectedRegistrationIsLogged(CapturedOutput output) {
        NodeLifecycle lifecycle = startLifecycle();
        pendingRegistration.completeExceptionally(new RejectedException("permission denied"));

        assertThat(output).contains("Node 'tester' is not registered").contains("permission denied");
        lifecycle.stop();
    }
}
