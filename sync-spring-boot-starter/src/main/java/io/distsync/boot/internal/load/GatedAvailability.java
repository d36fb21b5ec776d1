package io.distsync.boot.internal.load;

import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.ReadinessState;

/**
 * Reports the states that the application has published, except that it refuses traffic while a {@link LoadGate} is shut.
 *
 * <p>Spring Boot always publishes {@code ACCEPTING_TRAFFIC} after the runners. A second event cannot take that back without a
 * moment in which a probe passes, and could overwrite a state of the application. The contexts of a hierarchy share this bean.
 */
public final class GatedAvailability extends ApplicationAvailabilityBean {

    private final Set<LoadGate> gates = new CopyOnWriteArraySet<>();

    void add(LoadGate gate) {
        gates.add(gate);
    }

    void remove(LoadGate gate) {
        gates.remove(gate);
    }

    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<?> event) {
        if (!(event.getSource() instanceof LoadGate)) {
            super.onApplicationEvent(event);
        }
    }

    @Override
    public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(Class<S> stateType) {
        AvailabilityChangeEvent<S> last = super.getLastChangeEvent(stateType);
        if (last != null && last.getState() == ReadinessState.ACCEPTING_TRAFFIC) {
            for (LoadGate gate : gates) {
                if (gate.isShut()) {
                    return new AvailabilityChangeEvent<>(gate, stateType.cast(ReadinessState.REFUSING_TRAFFIC));
                }
            }
        }
        return last;
    }
}
