package io.distsync.boot.autoconfigure.metrics;

import io.micrometer.common.docs.KeyName;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.DistributionSummary;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.docs.MeterDocumentation;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * A meter with its documentation. A mode or a recipe declares its meters in an enum that implements this interface, and
 * registers them with the builders that it returns. The builders have the name, the description and the unit, but no tags.
 */
public interface DocumentedMeter extends MeterDocumentation {

    /** Returns the documented attributes. */
    Definition definition();

    @Override
    default String getName() {
        return definition().name();
    }

    @Override
    default Meter.Type getType() {
        return definition().type();
    }

    @Override
    default @Nullable String getBaseUnit() {
        return definition().unit();
    }

    @Override
    default KeyName[] getKeyNames() {
        return definition().tags().toArray(EMPTY);
    }

    /** Returns the description that the registry publishes. */
    default String description() {
        return definition().description();
    }

    /** Returns a counter builder. */
    default Counter.Builder counter() {
        return Counter.builder(getName()).description(description()).baseUnit(getBaseUnit());
    }

    /** Returns a builder for a counter that reads a total which the source maintains. */
    default <T> FunctionCounter.Builder<T> counter(T source, ToDoubleFunction<T> total) {
        return FunctionCounter.builder(getName(), source, total)
                .description(description())
                .baseUnit(getBaseUnit());
    }

    /** Returns a timer builder. The registry determines the published unit. */
    default Timer.Builder timer() {
        return Timer.builder(getName()).description(description());
    }

    /** Returns a builder for a distribution summary. */
    default DistributionSummary.Builder summary() {
        return DistributionSummary.builder(getName()).description(description()).baseUnit(getBaseUnit());
    }

    /** Returns a builder for a gauge that reads its value from the source. */
    default <T> Gauge.Builder<T> gauge(T source, ToDoubleFunction<T> value) {
        return Gauge.builder(getName(), source, value)
                .description(description())
                .baseUnit(getBaseUnit());
    }

    /** Returns a gauge builder for a value in milliseconds. The registry determines the published unit. */
    default <T> TimeGauge.Builder<T> millis(T source, ToDoubleFunction<T> value) {
        return TimeGauge.builder(getName(), source, TimeUnit.MILLISECONDS, value)
                .description(description());
    }

    /** The documented attributes of a meter. */
    record Definition(
            String name, Meter.Type type, @Nullable String unit, String description, List<MeterTag> tags) {}
}
