package io.distsync.boot.internal.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.LocalModeByDefault;
import io.distsync.boot.autoconfigure.SyncAutoConfiguration;
import io.distsync.boot.autoconfigure.lock.SyncLockAutoConfiguration;
import io.distsync.testsupport.tier.SlowTest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.support.locks.LockRegistry;

@SlowTest
class LockNamesTest {

    private final ApplicationContextRunner contexts = new ApplicationContextRunner()
            .withInitializer(new LocalModeByDefault())
            .withConfiguration(AutoConfigurations.of(SyncAutoConfiguration.class, SyncLockAutoConfiguration.class));

    record Address(String mail) {}

    record Parcel(Object content) {}

    static class Orders {

        @SyncLocked("order:#{#id}")
        boolean ship(Object id) {
            return true;
        }

        @SyncLocked("order:#{ {id: #id} }")
        void pack(int id) {}

        @SyncLocked("#{'order:' + #id}")
        boolean bill(Object id) {
            return true;
        }
    }

    static class PlainVariable {
        @SyncLocked("order:#id")
        void ship(String id) {}
    }

    static class MissingHash {
        @SyncLocked("order:#{id}")
        void ship(String id) {}
    }

    @Test
    void objectWithoutItsOwnTextIsRefused() {
        contexts.withBean(Orders.class).run(context -> {
            Orders orders = context.getBean(Orders.class);
            Object plain = new Object();
            for (Object id : List.of(
                    plain,
                    new byte[1],
                    new String[0],
                    List.of(plain),
                    Map.of(1, plain),
                    Optional.of(new Parcel(new int[0])))) {
                assertThatThrownBy(() -> orders.ship(id)).hasMessageContaining("toString()");
                assertThatThrownBy(() -> context.getBean(LockRegistry.class).obtain(id))
                        .hasMessageContaining("toString()");
            }
            assertThatThrownBy(() -> orders.bill(plain)).hasStackTraceContaining("toString()");

            for (Object id : List.of(7, UUID.randomUUID(), new Address("ada@cafe"), plain.toString(), List.of("a@b"))) {
                assertThat(orders.ship(id) && orders.bill(id)).isTrue();
            }
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {PlainVariable.class, MissingHash.class})
    void parameterThatIsNotEvaluatedFailsTheStart(Class<?> bean) {
        contexts.withBean(bean).run(context -> assertThat(context).getFailure().hasStackTraceContaining("Write "));
    }
}
