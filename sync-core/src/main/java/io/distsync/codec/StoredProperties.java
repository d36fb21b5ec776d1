package io.distsync.codec;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.ValueInstantiators;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;
import tools.jackson.databind.introspect.BeanPropertyDefinition;

/**
 * Detects unknown and missing properties in stored JSON. Most reads find none and have no extra cost. A read that finds
 * one is repeated with a {@link Differences} to record the details.
 */
final class StoredProperties {

    private final AtomicLong differences = new AtomicLong();
    private volatile boolean hasSeenUnknown;

    /** Returns a counter that increases whenever a read finds an unknown or missing property. */
    long differences() {
        return differences.get();
    }

    /** Returns whether any read has found an unknown property. */
    boolean hasSeenUnknown() {
        return hasSeenUnknown;
    }

    DeserializationProblemHandler unknown() {
        return new Unknown();
    }

    ValueInstantiators missing() {
        return new Missing();
    }

    /** Records the unknown properties of one read, and supplies values for missing properties. */
    static final class Differences {

        private final IdentityHashMap<Object, Set<String>> unknown = new IdentityHashMap<>();
        private int unknownCount;
        private final Supplier<@Nullable JsonNode> initial;
        private final boolean omitsEmpty;
        private boolean supplying;

        /**
         * @param initial supplies the initial value of the topic as JSON, if there is one
         * @param omitsEmpty whether a missing property may have been empty when it was written
         */
        Differences(Supplier<@Nullable JsonNode> initial, boolean omitsEmpty) {
            this.initial = initial;
            this.omitsEmpty = omitsEmpty;
        }

        int unknownCount() {
            return unknownCount;
        }

        /**
         * Returns the stored property names that the bean's type does not declare. The set is empty for a type without
         * properties.
         */
        Set<String> unknownTo(Object bean) {
            return unknown.getOrDefault(bean, Set.of());
        }

        private @Nullable Object missing(DeserializationContext context, SettableBeanProperty property) {
            if (supplying) {
                return null; // the initial value lacks the property, too
            }
            JsonNode all = initial.get();
            JsonNode object = all == null ? null : find(all, context.getParser().streamReadContext());
            JsonNode value = object == null ? null : object.get(property.getName());
            if (value != null && !value.isNull()) {
                supplying = true;
                try {
                    return context.readTreeAsValue(value, property.getType());
                } finally {
                    supplying = false;
                }
            }
            JavaType type = property.getType();
            boolean canBeEmpty = type.isContainerType() || type.hasRawClass(String.class);
            return omitsEmpty && canBeEmpty && all == null
                    ? property.getValueDeserializer().getEmptyValue(context)
                    : null;
        }

        /** Returns the node at the same path in the initial value, or null inside an array. */
        private static @Nullable JsonNode find(JsonNode root, TokenStreamContext place) {
            TokenStreamContext parent = place.getParent();
            if (parent == null) {
                return root;
            }
            JsonNode object = place.inObject() ? find(root, parent) : null;
            return object == null ? null : object.get(place.currentName());
        }
    }

    private static @Nullable Differences recorded(DeserializationContext context) {
        return (Differences) context.getAttribute(Differences.class);
    }

    private final class Unknown extends DeserializationProblemHandler {

        @Override
        public boolean handleUnknownProperty(
                DeserializationContext context,
                JsonParser parser,
                ValueDeserializer<?> deserializer,
                Object beanOrClass,
                String name) {
            differences.incrementAndGet();
            hasSeenUnknown = true;
            Differences recorded = recorded(context);
            if (recorded != null) {
                recorded.unknownCount++;
                if (!deserializer.getKnownPropertyNames().isEmpty()) {
                    recorded.unknown
                            .computeIfAbsent(beanOrClass, bean -> new HashSet<>())
                            .add(name);
                }
            }
            return false;
        }
    }

    private final class Missing extends ValueInstantiators.Base {

        @Override
        public ValueInstantiator modifyValueInstantiator(
                DeserializationConfig config, BeanDescription.Supplier description, ValueInstantiator original) {
            return original.canCreateFromObjectWith()
                    ? new Instantiator(original, omittedOnPurpose(description.get()))
                    : original;
        }

        /**
         * Returns the properties whose annotations omit null or empty values. If such a property is missing, it was
         * null or empty.
         */
        private static Set<String> omittedOnPurpose(BeanDescription type) {
            boolean all = MapperSettings.omitsValues(type.findPropertyInclusion(JsonInclude.Value.empty()));
            return type.findProperties().stream()
                    .filter(property -> all || MapperSettings.omitsValues(property.findInclusion()))
                    .map(BeanPropertyDefinition::getName)
                    .collect(Collectors.collectingAndThen(Collectors.toSet(), Collections::unmodifiableSet));
        }
    }

    private final class Instantiator extends ValueInstantiator.Delegating {

        private static final long serialVersionUID = 1L;

        private final transient Set<String> omittedOnPurpose;

        Instantiator(ValueInstantiator original, Set<String> omittedOnPurpose) {
            super(original);
            this.omittedOnPurpose = omittedOnPurpose;
        }

        @Override
        public ValueInstantiator createContextual(
                DeserializationContext context, BeanDescription.Supplier description) {
            ValueInstantiator contextual = delegate().createContextual(context, description);
            return contextual == delegate() ? this : new Instantiator(contextual, omittedOnPurpose);
        }

        @Override
        public Object createFromObjectWith(
                DeserializationContext context, SettableBeanProperty[] properties, PropertyValueBuffer values) {
            for (SettableBeanProperty property : properties) {
                if (!values.hasParameter(property) && !omittedOnPurpose.contains(property.getName())) {
                    differences.incrementAndGet();
                    Differences recorded = recorded(context);
                    Object value = recorded == null ? null : recorded.missing(context, property);
                    if (value != null) {
                        values.assignParameter(property, value);
                    }
                }
            }
            return delegate().createFromObjectWith(context, properties, values);
        }
    }
}
