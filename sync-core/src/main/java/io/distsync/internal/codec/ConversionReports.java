package io.distsync.internal.codec;

import io.distsync.internal.codec.ValueComparison.Difference;
import io.distsync.internal.log.LogEvent;
import io.distsync.internal.log.LogLimiter;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns about the accepted changes to the values of one type, once for each log event. No warning contains a value. */
final class ConversionReports {

    private static final Logger log = LoggerFactory.getLogger(ConversionReports.class);

    private final LogLimiter logLimiter = new LogLimiter();

    /**
     * Warns if the copy differs from the value by more than rounding.
     *
     * @param growing a difference that grows with each write, and so cannot be rounding
     */
    void report(JsonForm<?> form, Object value, Object copy, @Nullable Difference growing) {
        Difference text = AlteredText.find(value, copy);
        if (text != null && logLimiter.isFirst(LogEvent.TYPE_TEXT_ALTERED)) {
            LogEvent.TYPE_TEXT_ALTERED
                    .on(log)
                    .log(
                            "A serializer changes a value of {}, or a deserializer does, so other nodes do not read what was written: {}. Other properties may"
                                    + " change too. Unless you intend that, convert it in a type of the web API, or define a Codec bean whose mapper lacks that customization",
                            value.getClass().getName(),
                            text);
        }
        if (!hasReportedValue()) {
            Difference other = new AlteredValue(form).compare(value, copy);
            other = other == null && text == null ? growing : other;
            if (other != null) {
                reportValue(value, other.toString());
            }
        }
    }

    /** Warns that an untyped property holds an object, whose class the JSON does not name. */
    void reportObjectReadAsMap(JsonForm<?> form, Object value, Object copy) {
        if (logLimiter.hasLogged(LogEvent.TYPE_CLASS_LOST)) {
            return;
        }
        Difference difference = new JsonComparison(form) {
            @Override
            boolean acceptsConversion(@Nullable Object written, @Nullable Object read) {
                return !(read instanceof Map) && super.acceptsConversion(written, read);
            }
        }.compare(value, copy);
        if (difference != null && logLimiter.isFirst(LogEvent.TYPE_CLASS_LOST)) {
            LogEvent.TYPE_CLASS_LOST
                    .on(log)
                    .log(
                            "A {} loses the class of an object once it is stored: {}. Unless its readers expect a map, declare that class instead of Object",
                            value.getClass().getName(),
                            difference);
        }
    }

    /** Warns that readers replace a property, which the value's JSON omits. */
    void reportOmitted(Object value, String property) {
        reportValue(value, "property '" + property + "' is omitted, and then read from the topic's initial value");
    }

    boolean hasReportedValue() {
        return logLimiter.hasLogged(LogEvent.TYPE_VALUE_ALTERED);
    }

    private void reportValue(Object value, String difference) {
        if (logLimiter.isFirst(LogEvent.TYPE_VALUE_ALTERED)) {
            LogEvent.TYPE_VALUE_ALTERED
                    .on(log)
                    .log(
                            "Other nodes read another value of {} than this node wrote, because of a serializer, a deserializer or a setting of the mapper:"
                                    + " {}. Unless you intend that, define a Codec bean whose mapper lacks that customization",
                            value.getClass().getName(),
                            difference);
        }
    }
}
