package io.distsync.internal.codec;

import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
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
    private final BiPredicate<Class<?>, String> isDerived;
    private final UnaryOperator<Class<?>> productOf;

    /** Creates a detector that does not count a property as unknown if a getter of the class computes it. */
    StoredProperties(BiPredicate<Class<?>, String> isDerived, UnaryOperator<Class<?>> productOf) {
        this.productOf = productOf;
        this.isDerived = isDerived;
    }

    /** Returns a counter that increases whenever a read finds an unknown or missing property. */
    long differences() {
        return differences.get();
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
        private final Lazy<Optional<Outline>> initial;
        private final Omissions omissions;
        private final boolean replacesNull;
        private @Nullable String ambiguous;
        private boolean supplying;

        /**
         * @param initial supplies the initial value of the topic as JSON, if there is one
         * @param replacesNull whether a missing collection or string without an initial value is empty
         */
        Differences(Supplier<Optional<Outline>> initial, Omissions omissions, boolean replacesNull) {
            this.initial = new Lazy<>(initial);
            this.omissions = omissions;
            this.replacesNull = replacesNull;
        }

        /** Returns a missing property that may have been omitted, and whose initial value differs from that. */
        @Nullable
        String ambiguous() {
            return ambiguous;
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

        private @Nullable Object missing(
                DeserializationContext context, Class<?> owner, SettableBeanProperty property) {
            if (supplying) {
                return null; // the initial value lacks the property, too
            }
            JsonNode value = initial.get()
                    .map(outline -> find(outline.root(), context.getParser().streamReadContext()))
                    .filter(object -> object.type() == owner)
                    .map(object -> object.json().get(property.getName()))
                    .orElse(null);
            JavaType type = property.getType();
            Omissions.Meaning meaning = omissions.ofMissing(type);
            boolean hasInitial = value != null && !value.isNull();
            if (hasInitial && meaning != Omissions.Meaning.ADDED && !isBlank(Objects.requireNonNull(value))) {
                ambiguous = property.getName();
            }
            if (hasInitial && (meaning == Omissions.Meaning.ADDED || meaning == Omissions.Meaning.ADDED_OR_NULL)) {
                supplying = true;
                try {
                    return context.readTreeAsValue(value, type);
                } finally {
                    supplying = false;
                }
            }
            return meaning == Omissions.Meaning.EMPTY || (replacesNull && Omissions.canBeEmpty(type))
                    ? property.getValueDeserializer().getEmptyValue(context)
                    : null;
        }

        private static boolean isBlank(JsonNode value) {
            return value.isContainer()
                    ? value.isEmpty()
                    : Set.of("", "0", "0.0", "false").contains(value.asString());
        }

        /** Returns the node at the same path in the initial value, or null inside an array. */
        private static Outline.@Nullable Part find(Outline.Part root, TokenStreamContext place) {
            TokenStreamContext parent = place.getParent();
            if (parent == null) {
                return root;
            }
            Outline.Part object = place.inObject() ? find(root, parent) : null;
            return object == null ? null : object.children().get(place.currentName());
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
            if (isDerived.test(deserializer.handledType(), name)) {
                return false;
            }
            differences.incrementAndGet();
            Differences recorded = recorded(context);
            if (recorded != null) {
                recorded.unknownCount++;
                if (!deserializer.getKnownPropertyNames().isEmpty()) {
                    recorded.unknown
                            .computeIfAbsent(beanOrClass, bean -> new HashSet<>())
                            .add(name);
                }
            }
            return context.getAttribute(UnknownProperties.class) instanceof UnknownProperties collected
                    && collected.add(name, parser);
        }
    }

    private final class Missing extends ValueInstantiators.Base {

        @Override
        public ValueInstantiator modifyValueInstantiator(
                DeserializationConfig config, BeanDescription.Supplier description, ValueInstantiator original) {
            return original.canCreateFromObjectWith()
                    ? new Instantiator(original, omittedOnPurpose(config, description.get()))
                    : original;
        }

        /**
         * Returns the properties whose annotations omit null or empty values. If such a property is missing, it was
         * null or empty.
         */
        private static Set<String> omittedOnPurpose(DeserializationConfig config, BeanDescription type) {
            return type.findProperties().stream()
                    .filter(property -> MapperSettings.omitsValues(
                            MapperSettings.inclusion(config, type, property).getValueInclusion()))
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
                    Object value = recorded == null
                            ? null
                            : recorded.missing(context, productOf.apply(getValueClass()), property);
                    if (value != null) {
                        values.assignParameter(property, value);
                    }
                }
            }
            return delegate().createFromObjectWith(context, properties, values);
        }
    }
}
