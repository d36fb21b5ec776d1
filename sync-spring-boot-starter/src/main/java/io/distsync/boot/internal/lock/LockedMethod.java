package io.distsync.boot.internal.lock;

import io.distsync.boot.OnBusy;
import io.distsync.boot.SyncLocked;
import io.distsync.boot.autoconfigure.SyncConfigurationException;
import io.distsync.boot.internal.method.InterceptedMethod;
import io.distsync.lock.LockOptions;
import io.distsync.lock.SyncLocks;
import io.distsync.version.Limits;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;

/**
 * The resolved attributes of a {@link SyncLocked} method.
 *
 * @param lease the lease options, or {@code null} for the defaults
 * @param atLeastFor the minimum hold time, or zero for none
 */
public record LockedMethod(
        InterceptedMethod method,
        LockName name,
        Duration waitFor,
        @Nullable LockOptions lease,
        Duration atLeastFor,
        OnBusy onBusy) {

    private static final Duration DEFAULT_WAIT = Duration.ofSeconds(5);

    /**
     * Resolves and validates the annotation of a method.
     *
     * @param placeholders resolves the placeholders in an attribute value
     * @throws SyncConfigurationException if an attribute or the return type is invalid
     */
    public static LockedMethod of(
            InterceptedMethod described, Method method, SyncLocked locked, UnaryOperator<String> placeholders) {
        described.checkReturnType(method, locked.onBusy(), SyncLocks.class);
        Attributes attributes = new Attributes(described, placeholders);
        LockName name = attributes.read(
                "name",
                locked.name(),
                text -> LockName.parse(text, method),
                "Give the lock a name such as order:#{#id}.");
        Duration waitFor = attributes.duration("waitFor", locked.waitFor());
        Duration lease = attributes.duration("lease", locked.lease());
        Duration atLeastFor = attributes.duration("atLeastFor", locked.atLeastFor());
        if (atLeastFor != null) {
            attributes.check("atLeastFor", locked.atLeastFor(), () -> Limits.checkLease(atLeastFor));
        }
        return new LockedMethod(
                described,
                name,
                waitFor != null ? waitFor : locked.onBusy() == OnBusy.SKIP ? Duration.ZERO : DEFAULT_WAIT,
                lease == null
                        ? null
                        : attributes.check(
                                "lease",
                                locked.lease(),
                                () -> LockOptions.defaults().withLease(lease)),
                atLeastFor == null ? Duration.ZERO : atLeastFor,
                locked.onBusy());
    }

    /** Parses attribute values. Errors name the method and the attribute. */
    private record Attributes(InterceptedMethod described, UnaryOperator<String> placeholders) {

        private static final Duration MAX_DURATION = Duration.ofDays(365);

        @Nullable
        Duration duration(String attribute, String text) {
            if (text.isEmpty()) {
                return null;
            }
            return read(
                    attribute,
                    text,
                    resolved -> {
                        Duration value = DurationStyle.detectAndParse(resolved);
                        if (value.isNegative() || value.compareTo(MAX_DURATION) > 0) {
                            throw new IllegalArgumentException("it must be from 0s to 365d");
                        }
                        return value;
                    },
                    "Set it to a duration such as 500ms, 5s or 1m.");
        }

        <T> T check(String attribute, String text, Supplier<T> check) {
            return read(attribute, text, resolved -> check.get(), "Use a value in the allowed range.");
        }

        <T> T read(String attribute, String text, Function<String, T> reader, String action) {
            try {
                return reader.apply(placeholders.apply(text));
            } catch (RuntimeException e) {
                throw described.invalid(
                        "has " + attribute + " = '" + text + "', which is invalid: " + e.getMessage(), action);
            }
        }
    }
}
