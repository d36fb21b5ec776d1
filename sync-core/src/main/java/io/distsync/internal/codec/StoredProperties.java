package io.distsync.internal.codec;

import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule.SetupContext;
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
    private final Function<Class<?>, ClassLayout> layouts;
    private final UnaryOperator<Class<?>> productOf;
    private final Flags flags;
    private final Omissions omissions;

    StoredProperties(
            Function<Class<?>, ClassLayout> layouts,
            UnaryOperator<Class<?>> productOf,
            Flags flags,
            Omissions omissions) {
        this.productOf = productOf;
        this.layouts = layouts;
        this.flags = flags;
        this.omissions = omissions;
    }

    /** Returns a counter that increases whenever a read finds an unknown or missing property. */
    long differences() {
        return differences.get();
    }

    void setUp(SetupContext context) {
        context.addHandler(new Unknown()).addValueInstantiators(new Missing());
    }

    /** Returns the instantiator that this class has wrapped. */
    static ValueInstantiator original(ValueInstantiator instantiator) {
        return instantiator instanceof Instantiator wrapper ? wrapper.original() : instantiator;
    }

    static boolean isRecording(DeserializationContext context) {
        return recorded(context) != null;
    }

    /** Returns whether this read accepts the name of a constant that has another text, and records that. */
    static boolean readsNameOf(Class<?> enumType, DeserializationContext context) {
        Differences recorded = recorded(context);
        if (recorded != null) {
            recorded.readByName = enumType;
        }
        return recorded != null;
    }

    /** Records the unknown properties of one read, and supplies values for missing properties. */
    static final class Differences {

        /** Stands for a read that has found none. No read records into it. */
        static final Differences NONE = new Differences(Optional::empty, false);

        /** The undeclared names by their bean. A type without properties has none. */
        final IdentityHashMap<Object, Set<String>> unknown = new IdentityHashMap<>();

        int unknownCount;
        boolean hasMissing;

        /** A missing property that may have been omitted, and whose initial value differs from that. */
        @Nullable
        String ambiguous;

        /** A missing property that has taken another value from the initial value than it would have without one. */
        @Nullable
        String replaced;

        /** An enum of which a constant was found only by its name. */
        @Nullable
        Class<?> readByName;

        private final Lazy<Optional<Outline>> initial;
        private final boolean replacesNull;
        private boolean supplying;

        /**
         * @param initial supplies the initial value of the topic as JSON, if there is one
         * @param replacesNull whether a missing collection or string without an initial value is empty
         */
        Differences(Supplier<Optional<Outline>> initial, boolean replacesNull) {
            this.initial = new Lazy<>(initial);
            this.replacesNull = replacesNull;
        }

        private @Nullable Object missing(
                DeserializationContext context,
                SettableBeanProperty property,
                Omissions.Meaning meaning,
                Supplier<@Nullable JsonNode> findInitial) {
            if (supplying) {
                return null; // the initial value lacks the property, too
            }
            JsonNode value = findInitial.get();
            JavaType type = property.getType();
            boolean hasInitial = value != null && !value.isNull();
            if (hasInitial && meaning != Omissions.Meaning.ADDED && !isBlank(Objects.requireNonNull(value))) {
                ambiguous = property.getName();
            }
            if (hasInitial && (meaning == Omissions.Meaning.ADDED || meaning == Omissions.Meaning.ADDED_OR_NULL)) {
                replaced = type.isPrimitive() && isBlank(Objects.requireNonNull(value)) ? replaced : property.getName();
                supplying = true;
                try (JsonParser tokens = context.treeAsTokens(value)) {
                    tokens.nextToken();
                    return property.deserialize(tokens, context);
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
    }

    /** Returns the part at the same path in the initial value, or null inside an array. */
    private Outline.@Nullable Part find(Outline.Part root, TokenStreamContext place) {
        TokenStreamContext parent = place.getParent();
        if (parent == null) {
            return root;
        }
        Outline.Part object = place.inObject() ? find(root, parent) : null;
        if (object == null) {
            return null;
        }
        String name = place.currentName();
        ClassLayout.Property property =
                object.isBean() && name != null ? layouts.apply(object.type()).property(name) : null;
        return object.children().get(property == null ? name : property.name());
    }

    private boolean isOrUnwraps(Class<?> type, Class<?> bean) {
        return type == bean
                || layouts.apply(type).properties().stream()
                        .map(ClassLayout.Property::accessor)
                        .anyMatch(member ->
                                member.hasAnnotation(JsonUnwrapped.class) && isOrUnwraps(member.getRawType(), bean));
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
            if (layouts.apply(productOf.apply(deserializer.handledType())).derives(name)) {
                parser.skipChildren();
                return true;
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

        /** Returns the inclusion of the properties whose annotations omit some values. */
        private static Map<String, Include> omittedOnPurpose(DeserializationConfig config, BeanDescription type) {
            Map<String, Include> inclusions = new HashMap<>();
            for (BeanPropertyDefinition property : type.findProperties()) {
                inclusions.put(
                        property.getName(),
                        MapperSettings.inclusion(config, type, property).getValueInclusion());
            }
            inclusions.values().removeIf(inclusion -> !MapperSettings.omitsValues(inclusion));
            return inclusions;
        }
    }

    private final class Instantiator extends ValueInstantiator.Delegating {

        private static final long serialVersionUID = 1L;

        private final transient Map<String, Include> omittedOnPurpose;

        Instantiator(ValueInstantiator original, Map<String, Include> omittedOnPurpose) {
            super(original);
            this.omittedOnPurpose = omittedOnPurpose;
        }

        ValueInstantiator original() {
            return delegate();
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
                if (!values.hasParameter(property) && !mayBeOmitted(property)) {
                    Object value = supply(context, property);
                    if (value != null) {
                        values.assignParameter(property, value);
                    }
                }
                flags.passToSetter(context, property, values);
            }
            return delegate().createFromObjectWith(context, properties, values);
        }

        /** A primitive is never null or absent, and only a serializer of the application can call it empty. */
        private boolean mayBeOmitted(SettableBeanProperty property) {
            Include inclusion = omittedOnPurpose.get(flags.writtenName(property));
            if (inclusion == null || !property.getType().isPrimitive()) {
                return inclusion != null;
            }
            if (inclusion == Include.NON_EMPTY) {
                ClassLayout.Property written = layouts.apply(owner()).property(property.getName());
                return written != null && !written.handlers().isEmpty();
            }
            return inclusion != Include.NON_NULL && inclusion != Include.NON_ABSENT;
        }

        /** The first read only counts a missing property. An ignored one needs no second read, unless it is empty instead of null. */
        private @Nullable Object supply(DeserializationContext context, SettableBeanProperty property) {
            ClassLayout layout = layouts.apply(owner());
            boolean isIgnored = layout.ignores(property.getName());
            Omissions.Meaning meaning = omissions.ofMissing(property.getType());
            Differences recorded = recorded(context);
            if (recorded == null) {
                if (!isIgnored || meaning == Omissions.Meaning.EMPTY) {
                    differences.incrementAndGet();
                }
                return null;
            }
            recorded.hasMissing |= !layout.isFormerName(property.getName());
            return recorded.missing(context, property, meaning, () -> {
                Outline.Part object = isIgnored
                        ? null
                        : recorded.initial
                                .get()
                                .map(initial ->
                                        find(initial.root(), context.getParser().streamReadContext()))
                                .orElse(null);
                return object != null && object.isBean() && isOrUnwraps(object.type(), owner())
                        ? object.json().get(flags.writtenName(property))
                        : null;
            });
        }

        private Class<?> owner() {
            return productOf.apply(getValueClass());
        }
    }
}
