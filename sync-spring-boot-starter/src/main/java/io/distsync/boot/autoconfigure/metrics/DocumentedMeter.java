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
 * A meter of the library. Each package declares its meters in an enum that implements this interface, and the table in
 * docs/reference/meters.md is generated from these enums. The interface is internal to the starter.
 */
public interface DocumentedMeter extends MeterDocumentation {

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

    default String description() {
        return definition().description();
    }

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

    default DistributionSummary.Builder summary() {
        return DistributionSummary.builder(getName()).description(description()).baseUnit(getBaseUnit());
    }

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
