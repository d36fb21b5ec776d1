package io.distsync.boot.internal.config.document;

import io.distsync.config.InvalidConfigException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.util.PropertyPlaceholderHelper;
import org.springframework.util.PropertyPlaceholderHelper.PlaceholderResolver;
import org.springframework.util.SystemPropertyUtils;

/**
 * Resolves placeholders with Spring's parser, and limits them. Spring has no limits, so a few lines that refer to each
 * other could exhaust the memory or the stack.
 */
public final class Placeholders {

    private static final int MAX_LEVELS = 256;
    private static final int MAX_PLACEHOLDERS = 200_000;
    private static final int MAX_CHARACTERS = 16 * 1024 * 1024;

    private static final String PREFIX = SystemPropertyUtils.PLACEHOLDER_PREFIX;

    /** Keeps a placeholder that has no value, as the binder does. */
    public static final PropertyPlaceholderHelper LENIENT = helper(true);

    public static final PropertyPlaceholderHelper STRICT = helper(false);

    private final PlaceholderResolver source;
    private final Map<String, Optional<String>> values = new HashMap<>();
    private final Set<String> enclosing = new HashSet<>();
    private long placeholders;
    private long characters;

    private Placeholders(PlaceholderResolver source) {
        this.source = source;
    }

    private static PropertyPlaceholderHelper helper(boolean ignoreUnresolvable) {
        return new PropertyPlaceholderHelper(
                PREFIX,
                SystemPropertyUtils.PLACEHOLDER_SUFFIX,
                SystemPropertyUtils.VALUE_SEPARATOR,
                SystemPropertyUtils.ESCAPE_CHARACTER,
                ignoreUnresolvable);
    }

    public static boolean occurIn(String text) {
        return text.contains(PREFIX);
    }

    /** Returns the problem of the first key that has a cycle or exceeds a limit. All keys share the limits. */
    public static Optional<String> check(List<String> keys, PlaceholderResolver source) {
        Placeholders limited = new Placeholders(source);
        for (String key : keys) {
            try {
                limited.expand(key, 0);
            } catch (InvalidConfigException e) {
                return Optional.of(key + ": " + e.getMessage());
            } catch (RuntimeException e) {
                return Optional.of(key + ": " + unreadable(e));
            }
        }
        return Optional.empty();
    }

    /** Describes a failure of a property source, whose message may quote the value. */
    public static String unreadable(RuntimeException failure) {
        return "cannot be read: " + failure.getClass().getName();
    }

    /** Descends into the value itself, because the parser's own recursion would hide the level. */
    private @Nullable String expand(String key, int level) {
        String value = values.computeIfAbsent(key, name -> Optional.ofNullable(source.resolvePlaceholder(name)))
                .orElse(null);
        if (value == null) {
            return null;
        }
        if (occurIn(value)) {
            require(enclosing.add(key), "has a circular placeholder");
            characters += value.length();
            int deepest = level + scan(value);
            require(deepest <= MAX_LEVELS, "placeholders may have at most " + MAX_LEVELS + " levels");
            require(
                    placeholders <= MAX_PLACEHOLDERS,
                    "the values may expand at most " + MAX_PLACEHOLDERS + " placeholders in total");
            // The parser must not resolve the remaining, escaped or unknown, placeholders again.
            value = LENIENT.replacePlaceholders(value, name -> expand(name, deepest))
                    .replace(PREFIX, "$(");
            enclosing.remove(key);
        }
        characters += value.length();
        require(
                characters <= MAX_CHARACTERS,
                "placeholders may expand to at most " + MAX_CHARACTERS + " characters in total");
        return value;
    }

    /** Counts the placeholders of a text, and returns how deeply they are nested. */
    private int scan(String text) {
        Deque<Boolean> braces = new ArrayDeque<>();
        int open = 0;
        int deepest = 0;
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) == '{') {
                boolean opensPlaceholder = text.startsWith(PREFIX, i - 1);
                braces.push(opensPlaceholder);
                if (opensPlaceholder) {
                    placeholders++;
                    deepest = Math.max(deepest, ++open);
                }
            } else if (text.charAt(i) == '}' && Boolean.TRUE.equals(braces.poll())) {
                open--;
            }
        }
        return deepest;
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new InvalidConfigException(List.of(problem));
        }
    }
}
