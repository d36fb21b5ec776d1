package io.distsync.internal.service;

import io.distsync.internal.codec.RoundTrips;
import io.distsync.internal.context.TopicFormat;
import io.distsync.internal.value.Mutability;
import io.distsync.internal.value.MutableValueException;
import io.distsync.internal.value.ReadOnly;

/** Decides which values a {@link StoreMap} stores and shows. */
public enum MapValues {
    /** Only values that cannot change, so that no change of a returned value is lost. */
    READ_ONLY,
    /** All values. Their collections are unmodifiable where that is possible. */
    COPIES;

    /** Returns the form of a decoded value that the application receives. */
    <V> V show(TopicFormat<V> format, V decoded) {
        ReadOnly<V> value = format.readOnly(decoded);
        if (this == READ_ONLY && !value.isComplete()) {
            throw new MutableValueException(format.givenName(), decoded.getClass());
        }
        return value.value();
    }

    /** Refuses a value whose decoded copy a read would refuse. Only a value that the codec may convert needs that copy. */
    <V> V admit(TopicFormat<V> format, V given) {
        if (this == READ_ONLY
                && !Mutability.isAlwaysImmutable(given.getClass())
                && !(RoundTrips.isExact(format.values().wrapped())
                        && format.readOnly(given).isComplete())) {
            V copy = format.decodedCopy(given);
            if (copy != given) { // Otherwise the codec refuses the value, and the write reports why.
                var unused = show(format, copy);
            }
        }
        return given;
    }

    /** Returns the form of an admitted value that the application receives. It never refuses, because the value may have been written. */
    <V> V showAdmitted(TopicFormat<V> format, V given) {
        ReadOnly<V> value = format.readOnly(given);
        return (this == COPIES || value.isComplete() ? value : format.readOnly(format.decodedCopy(given))).value();
    }
}
