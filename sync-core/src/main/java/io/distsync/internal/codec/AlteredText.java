package io.distsync.internal.codec;

import io.distsync.internal.log.LogEvent;
import io.distsync.internal.value.ApplicationFields;
import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds a text that a serializer of the application has changed, as one does that masks a field for a web API. */
final class AlteredText extends ValueComparison {

    private static final Logger log = LoggerFactory.getLogger(AlteredText.class);

    private AlteredText() {}

    /** A long stays text where its declared type is {@code Object}. */
    static boolean concerns(@Nullable Object written, @Nullable Object read) {
        return (written instanceof String || written instanceof Long) && read instanceof String;
    }

    /** Warns if the copy has another text than the value, and returns whether it has. The warning contains neither. */
    static boolean report(Object value, Object copy) {
        Difference difference = new AlteredText().compare(value, copy);
        if (difference == null || !isOfText(difference)) {
            return false;
        }
        LogEvent.TYPE_TEXT_ALTERED
                .on(log)
                .log(
                        "A serializer changes a value of {}, so the store does not have the value that was written: {}. Unless you intend that, convert it"
                                + " in a type of the web API, and store a type without that serializer",
                        value.getClass().getName(),
                        difference);
        return true;
    }

    @Override
    boolean acceptsConversion(@Nullable Object written, @Nullable Object read) {
        return !concerns(written, read);
    }

    @Override
    boolean acceptsOtherCollection() {
        return true;
    }

    @Override
    @Nullable
    Difference compareField(Field field, Object written, Object read) {
        Difference difference = ApplicationFields.isTransient(field) ? null : super.compareField(field, written, read);
        return difference != null && isOfText(difference) ? difference : null;
    }

    private static boolean isOfText(Difference difference) {
        return difference.reason().equals(changed("", "").reason())
                || difference.reason().equals(changed(0L, "").reason());
    }
}
