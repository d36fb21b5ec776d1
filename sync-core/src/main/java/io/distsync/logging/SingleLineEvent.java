package io.distsync.logging;

import io.distsync.internal.message.Text;
import java.time.Duration;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.spi.CallerBoundaryAware;
import org.slf4j.spi.LoggingEventBuilder;

/** A decorator that {@linkplain Text#printable escapes} the arguments of a log line. */
final class SingleLineEvent implements LoggingEventBuilder {

    private LoggingEventBuilder line;

    SingleLineEvent(LoggingEventBuilder line) {
        this.line = line;
        if (line instanceof CallerBoundaryAware aware) { // Otherwise the logger reports this class as the caller.
            aware.setCallerBoundary(SingleLineEvent.class.getName());
        }
    }

    /** Numbers keep their type for structured formats, and a throwable may be the cause of the event. */
    private static @Nullable Object printable(@Nullable Object argument) {
        if (argument == null || argument instanceof Number || argument instanceof Throwable) {
            return argument;
        }
        return argument instanceof Duration duration ? Text.of(duration) : Text.printable(String.valueOf(argument));
    }

    @Override
    public LoggingEventBuilder setCause(@Nullable Throwable cause) {
        line = line.setCause(cause);
        return this;
    }

    @Override
    public LoggingEventBuilder addMarker(Marker marker) {
        line = line.addMarker(marker);
        return this;
    }

    @Override
    public LoggingEventBuilder addArgument(@Nullable Object argument) {
        line = line.addArgument(printable(argument));
        return this;
    }

    @Override
    public LoggingEventBuilder addArgument(Supplier<?> argument) {
        return addArgument(argument.get());
    }

    @Override
    public LoggingEventBuilder addKeyValue(String key, @Nullable Object value) {
        line = line.addKeyValue(key, value);
        return this;
    }

    @Override
    public LoggingEventBuilder addKeyValue(String key, Supplier<Object> value) {
        line = line.addKeyValue(key, value);
        return this;
    }

    @Override
    public LoggingEventBuilder setMessage(String message) {
        line = line.setMessage(message);
        return this;
    }

    @Override
    public LoggingEventBuilder setMessage(Supplier<String> message) {
        line = line.setMessage(message);
        return this;
    }

    @Override
    public void log() {
        line.log();
    }

    @Override
    public void log(String message) {
        line.log(message);
    }

    @Override
    public void log(String message, @Nullable Object argument) {
        line.log(message, printable(argument));
    }

    @Override
    public void log(String message, @Nullable Object first, @Nullable Object second) {
        line.log(message, printable(first), printable(second));
    }

    @Override
    public void log(String message, @Nullable Object... arguments) {
        line.log(
                message,
                Arrays.stream(arguments).map(SingleLineEvent::printable).toArray());
    }

    @Override
    public void log(Supplier<String> message) {
        line.log(message);
    }
}
