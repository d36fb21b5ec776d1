package io.distsync.internal.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The values that earlier releases left out of the JSON because the application's mapper said so. Such a property looks
 * like one that was added to the type later, but it must not take the topic's initial value.
 *
 * @param inclusion the mapper's default inclusion
 * @param emptyArrays whether the mapper omits empty collections whatever the inclusion is
 * @param readsOmittedAsNull whether a missing object was omitted, and not added to the type
 */
record Omissions(JsonInclude.Include inclusion, boolean emptyArrays, boolean readsOmittedAsNull) {

    /** How a missing property is read. */
    enum Meaning {
        /** The property was added to the type. */
        ADDED,
        /** The property was probably added, but it may have been {@code null}. */
        ADDED_OR_NULL,
        /** The property was {@code null}, zero or {@code false}. */
        DEFAULT,
        /** The property was an empty collection or string. */
        EMPTY
    }

    static Omissions of(JsonMapper mapper, boolean readsOmittedAsNull) {
        return new Omissions(
                mapper.serializationConfig().getDefaultPropertyInclusion().getValueInclusion(),
                !mapper.isEnabled(SerializationFeature.WRITE_EMPTY_JSON_ARRAYS),
                readsOmittedAsNull);
    }

    boolean includeNull() {
        return MapperSettings.omitsValues(inclusion);
    }

    Meaning ofMissing(JavaType type) {
        boolean omitsDefaults = inclusion == JsonInclude.Include.NON_DEFAULT;
        boolean omitsEmpty = omitsDefaults || inclusion == JsonInclude.Include.NON_EMPTY;
        if ((omitsEmpty && canBeEmpty(type)) || (emptyArrays && type.isContainerType() && !type.isMapLikeType())) {
            return Meaning.EMPTY;
        }
        if (type.isPrimitive()) {
            return omitsDefaults ? Meaning.DEFAULT : Meaning.ADDED;
        }
        if (!includeNull()) {
            return Meaning.ADDED;
        }
        return readsOmittedAsNull ? Meaning.DEFAULT : Meaning.ADDED_OR_NULL;
    }

    static boolean canBeEmpty(JavaType type) {
        return type.isContainerType() || type.hasRawClass(String.class);
    }
}
