package io.distsync.admin.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.distsync.Topic;
import io.distsync.backend.PayloadFormat;
import io.distsync.backend.TopicOptions;
import io.distsync.codec.Codec;
import io.distsync.codec.JacksonCodec;
import io.distsync.error.UndecodableStateException;
import io.distsync.internal.codec.ExactFormat;
import io.distsync.internal.message.Text;
import io.distsync.version.Limits;
import java.io.ByteArrayOutputStream;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks the values of one topic, as far as this node can. It performs no I/O. No message contains a value, because messages
 * reach the audit trail and operators who may not see values.
 */
final class ValueRules {

    private static final Pattern INTEGER = Pattern.compile("-?\\d{1,16}");
    private static final int MAX_NAMED_PROPERTIES = 10;

    /** Matches the end of a message of the JSON codec, which omits its cause because that may quote the value. */
    private static final Pattern FAULT = Pattern.compile(
            ": (?<exception>\\w+)(?: by \\w+)?(?: in property '(?<property>.*)')? at line (?<line>\\d+), column \\d+"
                    + "(?<constant>; .* lacks the stored constant.*)?$");

    private static final Map<String, String> CAUSES = Map.of(
            "MismatchedInputException", "a wrong type or format",
            "InvalidFormatException", "a wrong type or format",
            "InvalidNullException", "a forbidden null",
            "InvalidTypeIdException", "a missing or unknown subtype",
            "InputCoercionException", "a number that is out of range",
            "ValueInstantiationException", "content that its constructor rejects");

    private final boolean isJson;
    private final int maxBytes;
    private final @Nullable Topic<?> topic;
    private final @Nullable PayloadFormat<Object> format;

    /** @param topic the definition of the topic, or {@code null} if this node does not know its type */
    ValueRules(Codec codec, @Nullable Topic<?> topic, int maxBytes) {
        this.maxBytes = maxBytes;
        this.isJson = codec instanceof JacksonCodec;
        this.topic = topic;
        this.format = topic == null ? null : codec.format(topic.type());
    }

    /** Returns the name of the type, if this node knows it. */
    @Nullable
    String type() {
        return topic == null ? null : topic.type().getTypeName();
    }

    /** Returns whether this node can tell at least a malformed value from a well-formed one. */
    boolean canCheck() {
        return format != null || isJson;
    }

    /** Returns the encoded initial value, if this node knows one. */
    byte @Nullable [] initial() {
        try {
            Object initial = topic == null ? null : topic.initial();
            return initial == null || format == null ? null : format.encode(initial);
        } catch (RuntimeException notEncodable) {
            return null;
        }
    }

    /** Returns the options that the application has declared, or the defaults if this node does not know them. */
    TopicOptions options() {
        return topic == null ? TopicOptions.defaults() : topic.options();
    }

    /** Returns why this node cannot decode a stored value. */
    Optional<String> problemOf(byte[] stored) {
        try {
            if (topic != null && format != null) {
                var unused = format.decode(stored, topic::initial);
            }
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(reasonOf(e));
        }
    }

    /** Refuses a text that cannot fit into a commit, because its checks would take many times its size. Returns the text. */
    String withinLimit(String text) {
        int bytes = 0;
        for (int i = 0; i < text.length(); i += text.startsWith("\\u", i) ? 6 : 1) {
            bytes += text.charAt(i) > ' ' ? 1 : 0; // The stored form may lack indentation and escapes.
        }
        if (bytes > maxBytes) {
            throw new IllegalArgumentException("the value has at least " + bytes + " bytes, but may have at most "
                    + maxBytes + " (sync.max-payload-size)");
        }
        return text;
    }

    /**
     * Returns the bytes that replace a stored value. The checks read the text as it is given, so their positions refer to it.
     *
     * @throws IllegalArgumentException if the text is not a value of the topic
     */
    byte[] replacement(String text, byte[] stored) {
        if (!canCheck()) {
            throw new IllegalArgumentException(
                    "this node knows neither the type of the topic nor the syntax of its codec; use a node that has opened the topic");
        }
        if (!UTF_8.newEncoder().canEncode(text)) {
            throw new IllegalArgumentException("the value contains an unpaired surrogate");
        }
        byte[] bytes = text.getBytes(UTF_8);
        if (isJson) {
            JsonSyntax.check(bytes);
        }
        byte[] typed = format == null ? bytes : typed(format, bytes, stored);
        byte[] checked = isJson ? withoutWhiteSpace(typed) : typed;
        if (mayBeCounter(stored) && !isCount(checked)) {
            throw new IllegalArgumentException("the entry may be a counter, so the value must be a whole number from -"
                    + Limits.MAX_INTEGER + " to " + Limits.MAX_INTEGER);
        }
        return checked;
    }

    /** Tolerates the differences from the type that the stored value has too, because another release has written them. */
    private byte[] typed(PayloadFormat<Object> target, byte[] bytes, byte[] stored) {
        ExactFormat<Object> exact = ExactFormat.of(target);
        ExactFormat.Inspection<Object> given;
        List<String> altered;
        byte[] replacement;
        try {
            given = exact.inspect(bytes);
            altered = exact.alteredPaths(bytes, stored);
            boolean fits =
                    isJson && given.unknown().isEmpty() && given.missing().isEmpty();
            replacement = fits ? target.encode(given.value()) : bytes;
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(explain(reasonOf(e), exact, bytes, stored));
        }
        refuse(
                "has properties that " + type() + " does not declare",
                given,
                exact,
                stored,
                ExactFormat.Inspection::unknown);
        refuse("lacks properties of " + type(), given, exact, stored, ExactFormat.Inspection::missing);
        if (!altered.isEmpty()) {
            throw new IllegalArgumentException(
                    type() + " would not keep " + (altered.contains("") ? "the value" : named(altered))
                            + " as it is written; check for null, quotes, too many digits, repeated elements and the rules of its constructor"
                            + typesOf(altered, exact, stored));
        }
        return replacement;
    }

    /** Rewords the message of the codec for the operator who has typed the value. */
    private String explain(String reason, ExactFormat<Object> exact, byte[] bytes, byte[] stored) {
        Matcher fault = FAULT.matcher(reason);
        String cause = fault.find() ? CAUSES.get(fault.group("exception")) : null;
        if (cause == null) {
            return "the value is no " + type() + ": " + reason.replace("the stored", "the");
        }
        String property = fault.group("property");
        String text = "the value has " + (fault.group("constant") == null ? cause : "an unknown constant")
                + (property == null ? "" : " in property '" + property + "', on line " + fault.group("line"));
        List<String> missing = example(exact, stored)
                .map(example -> exact.missingPaths(bytes, example))
                .orElse(List.of());
        return missing.isEmpty() || !fault.group("exception").equals("ValueInstantiationException")
                ? text + typesOf(property == null ? List.of() : List.of(property), exact, stored)
                : text + "; it lacks " + named(missing) + typesOf(missing, exact, stored);
    }

    /** Names the declared types of those properties that the stored value shows. */
    private static String typesOf(List<String> paths, ExactFormat<Object> exact, byte[] stored) {
        Map<String, String> types =
                example(exact, stored).map(exact::propertyTypes).orElse(Map.of());
        return withoutIndexes(paths).stream()
                .filter(types::containsKey)
                .limit(MAX_NAMED_PROPERTIES)
                .map(path -> "; '" + Text.quote(path) + "' has the type " + types.get(path))
                .collect(Collectors.joining());
    }

    private static Optional<Object> example(ExactFormat<Object> exact, byte[] stored) {
        try {
            return Optional.of(exact.inspect(stored).value());
        } catch (RuntimeException undecodable) {
            return Optional.empty();
        }
    }

    /** Removes the white space between the tokens of well-formed JSON. Every token keeps its text. */
    private static byte[] withoutWhiteSpace(byte[] json) {
        ByteArrayOutputStream compact = new ByteArrayOutputStream(json.length);
        boolean inString = false;
        boolean escaped = false;
        for (byte next : json) {
            if (inString || Byte.toUnsignedInt(next) > ' ') {
                compact.write(next);
            }
            inString ^= next == '"' && !escaped;
            escaped = next == '\\' && !escaped;
        }
        return compact.toByteArray();
    }

    private static void refuse(
            String fault,
            ExactFormat.Inspection<Object> given,
            ExactFormat<Object> exact,
            byte[] stored,
            Function<ExactFormat.Inspection<Object>, List<String>> differences) {
        Set<String> paths = withoutIndexes(differences.apply(given));
        try {
            paths.removeAll(withoutIndexes(differences.apply(exact.inspect(stored))));
        } catch (UndecodableStateException e) {
            // The replacement of an undecodable value must match the type exactly.
        }
        if (!paths.isEmpty()) {
            throw new IllegalArgumentException("the value " + fault + ": " + named(paths));
        }
    }

    private static String named(Collection<String> paths) {
        return paths.stream()
                .limit(MAX_NAMED_PROPERTIES)
                .map(Text::quote)
                .toList()
                .toString();
    }

    private static Set<String> withoutIndexes(List<String> paths) {
        return paths.stream()
                .map(path -> path.replaceAll("\\[\\d+]", "[]"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private boolean mayBeCounter(byte[] stored) {
        return isCount(stored) && (topic == null || topic.type().equals(Long.class));
    }

    private static boolean isCount(byte[] bytes) {
        String text = new String(bytes, US_ASCII);
        return INTEGER.matcher(text).matches() && Math.abs(Long.parseLong(text)) <= Limits.MAX_INTEGER;
    }

    /** Only the messages of the JSON codec are known to omit the content. */
    private String reasonOf(RuntimeException failure) {
        return isJson && failure instanceof UndecodableStateException
                ? String.valueOf(failure.getMessage())
                : failure.getClass().getName();
    }
}
