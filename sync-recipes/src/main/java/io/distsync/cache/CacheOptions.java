package io.distsync.cache;

import io.distsync.internal.message.Ranges;
import io.distsync.internal.message.Text;
import io.distsync.version.Limits;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link SyncCache}. Instances are immutable. The {@code with} methods return copies, and throw
 * {@link IllegalArgumentException} for a value out of range. No duration may exceed ten years.
 */
public final class CacheOptions {

    private static final Duration MILLISECOND = Duration.ofMillis(1);
    private static final Duration MAX_DURATION = Duration.ofDays(3_650);
    private static final CacheOptions DEFAULTS = new CacheOptions(new Values());

    /** Never modified after construction, so the final field publishes the values safely. */
    private final Values values;

    private CacheOptions(Values values) {
        this.values = values;
    }

    /** Returns the default options. Each {@code with} method states its default. */
    public static CacheOptions defaults() {
        return DEFAULTS;
    }

    /** Sets how long an entry lives after it was written: at least 1 ms, and 10 minutes by default. */
    public CacheOptions withTimeToLive(Duration value) {
        requireDuration("timeToLive", value, MILLISECOND);
        return with(copy -> copy.timeToLive = value);
    }

    /** Returns how long an entry lives after it was written. */
    public Duration timeToLive() {
        return values.timeToLive;
    }

    /**
     * Sets the largest fraction by which a time to live is randomly shortened, so that entries do not expire together:
     * from 0 to below 1, and 0.1 by default.
     */
    public CacheOptions withJitter(double value) {
        requireFraction("jitter", value);
        return with(copy -> copy.jitter = value);
    }

    /** Returns the largest fraction by which a time to live is randomly shortened. */
    public double jitter() {
        return values.jitter;
    }

    /**
     * Sets the number of entries in the memory of each node. The default is 10,000, and 0 disables the memory level.
     */
    public CacheOptions withMaximumSize(long value) {
        Ranges.check("maximumSize", value, 0, Long.MAX_VALUE);
        return with(copy -> copy.maximumSize = value);
    }

    /** Returns the number of entries in the memory of each node, or 0 if the memory level is disabled. */
    public long maximumSize() {
        return values.maximumSize;
    }

    /**
     * Sets how long a disconnected node may serve a value from memory. The default is 10 seconds. A shorter time than
     * the backend needs to detect a silent connection takes effect only on detection.
     */
    public CacheOptions withMaxStale(Duration value) {
        requireDuration("maxStale", value, Duration.ZERO);
        return with(copy -> copy.maxStale = value);
    }

    /** Returns how long a disconnected node may serve a value from memory. */
    public Duration maxStale() {
        return values.maxStale;
    }

    /**
     * Sets how long a null value lives, at most for the time to live. The default is 1 minute, and 0 disables negative
     * entries.
     */
    public CacheOptions withNegativeTimeToLive(Duration value) {
        requireDuration("negativeTimeToLive", value, Duration.ZERO);
        return with(copy -> copy.negativeTimeToLive = value);
    }

    /** Returns how long a null value lives, or zero if negative entries are disabled. */
    public Duration negativeTimeToLive() {
        return values.negativeTimeToLive;
    }

    /**
     * Sets the fraction of the time to live after which a read with a loader reloads the entry in the background:
     * below 1, for example 0.8. The default of 0 disables the refresh.
     */
    public CacheOptions withRefreshAhead(double value) {
        requireFraction("refreshAhead", value);
        return with(copy -> copy.refreshAhead = value);
    }

    /** Returns the fraction of the time to live after which a read reloads the entry, or 0 if it never does. */
    public double refreshAhead() {
        return values.refreshAhead;
    }

    /**
     * Sets how long after its expiry a value in memory may replace the result of a loader that fails or exceeds a
     * timeout. An invalidated value is never used. With the default of 0, the caller receives the failure.
     */
    public CacheOptions withStaleIfError(Duration value) {
        requireDuration("staleIfError", value, Duration.ZERO);
        return with(copy -> copy.staleIfError = value);
    }

    /** Returns how long after its expiry a value may replace the result of a failed or slow load. */
    public Duration staleIfError() {
        return values.staleIfError;
    }

    /**
     * Sets how long a caller waits for a load if {@link #withStaleIfError} provides an expired value. The load
     * continues in the background. The default of 0 disables the timeout.
     */
    public CacheOptions withSoftTimeout(Duration value) {
        requireDuration("softTimeout", value, Duration.ZERO);
        return with(copy -> copy.softTimeout = value);
    }

    /** Returns how long a caller waits for a load if an expired value is available, or zero for no limit. */
    public Duration softTimeout() {
        return values.softTimeout;
    }

    /**
     * Sets how long a caller waits for a load at most. Loaders then run on other threads, outside the transaction of
     * the caller, and are not interrupted. The default of 0 disables the timeout.
     */
    public CacheOptions withHardTimeout(Duration value) {
        requireDuration("hardTimeout", value, Duration.ZERO);
        return with(copy -> copy.hardTimeout = value);
    }

    /** Returns how long a caller waits for a load at most, or zero for no limit. */
    public Duration hardTimeout() {
        return values.hardTimeout;
    }

    /**
     * Sets how long callers wait for a load that shows no sign of life, before they load the key too. The default is 1
     * second, and 0 disables waiting. A node that runs a loader renews this time for up to a minute.
     */
    public CacheOptions withLoadWait(Duration value) {
        requireDuration("loadWait", value, Duration.ZERO);
        return with(copy -> copy.loadWait = value);
    }

    /** Returns how long callers wait for a load that shows no sign of life, or zero if they do not wait. */
    public Duration loadWait() {
        return values.loadWait;
    }

    /**
     * Sets the least time between the loads of a constantly evicted key on one node, after a burst of 20 loads.
     * Readers wait meanwhile. The default is 10 ms. The limit applies during the settling time, and 0 disables it.
     */
    public CacheOptions withReloadInterval(Duration value) {
        requireDuration("reloadInterval", value, Duration.ZERO);
        return with(copy -> copy.reloadInterval = value);
    }

    /** Returns the least time between the loads of a constantly evicted key, or zero for no limit. */
    public Duration reloadInterval() {
        return values.reloadInterval;
    }

    /**
     * Sets how long after an eviction a loader may still read the old value, from an older transaction or a lagging
     * database replica. The default is 10 seconds. See {@link #withSettlingTimeToLive}.
     */
    public CacheOptions withSettlingTime(Duration value) {
        requireDuration("settlingTime", value, Duration.ZERO);
        return with(copy -> copy.settlingTime = value);
    }

    /** Returns how long after an eviction a loader may still read the old value. */
    public Duration settlingTime() {
        return values.settlingTime;
    }

    /**
     * Sets how long a value lives at most if it was loaded during the settling time: at least 1 ms, and 1 second by
     * default.
     */
    public CacheOptions withSettlingTimeToLive(Duration value) {
        requireDuration("settlingTimeToLive", value, MILLISECOND);
        return with(copy -> copy.settlingTimeToLive = value);
    }

    /** Returns how long a value lives at most if it was loaded during the settling time. */
    public Duration settlingTimeToLive() {
        return values.settlingTimeToLive;
    }

    /**
     * Sets the largest encoded value in the shared level: up to 64 MiB, and 1 MiB by default. A larger value stays in
     * the memory of its node, where invalidations still reach it.
     */
    public CacheOptions withMaxValueBytes(int value) {
        Ranges.check("maxValueBytes", value, 1, 64 << 20);
        return with(copy -> copy.maxValueBytes = value);
    }

    /** Returns the size in bytes of the largest encoded value in the shared level. */
    public int maxValueBytes() {
        return values.maxValueBytes;
    }

    /**
     * Sets whether each read returns a new copy, so that callers may modify the values that they store or receive.
     * Each hit then decodes the value. A value that cannot be encoded within {@link #maxValueBytes()}
     * is copied with Java serialization and stays in memory. If that fails too, it is not cached.
     *
     * <p>With {@code false}, the cache copies nothing. Unless this method is called, the cache copies only mutable
     * values, and the copy of an entity keeps Hibernate's loaded collections. If a copy would not find the elements of
     * a library's hash table, Java serialization copies the value. If that fails too, all callers receive the same
     * instance. They also receive the same instance of a value that contains one of these parts:
     *
     * <ul>
     *   <li>a lazy relation that is not loaded, or a collection of EclipseLink;
     *   <li>a counter, a lock, a blocking queue, a client, or a function such as that of a keyset {@code Window};
     *   <li>a comparator that tells a copy from its original;
     *   <li>a field that holds a concurrent map or a comparator with a state;
     *   <li>a record in a cycle, or a record whose constructor would change the components again in a copy.
     * </ul>
     *
     * <p>If such a value is an {@code ArrayList}, a {@code HashSet} or a {@code HashMap}, each caller receives its own
     * collection with the same elements.
     */
    public CacheOptions withCopyValues(boolean value) {
        return with(copy -> copy.copyValues = value);
    }

    /** Returns whether each read returns a new copy of the value, even of an immutable one. */
    public boolean copyValues() {
        return Objects.requireNonNullElse(values.copyValues, false);
    }

    boolean copiesMutableValues() {
        return Objects.requireNonNullElse(values.copyValues, true);
    }

    /** Sets how reads behave while the feed is down. The default is {@link FeedLossPolicy#BYPASS_MEMORY}. */
    public CacheOptions withFeedLossPolicy(FeedLossPolicy value) {
        Objects.requireNonNull(value, "feedLossPolicy");
        return with(copy -> copy.feedLossPolicy = value);
    }

    /** Returns how reads behave while the feed is down. */
    public FeedLossPolicy feedLossPolicy() {
        return values.feedLossPolicy;
    }

    /**
     * Sets a function that returns the value by which nodes identify a key, such as the id of an entity. It must
     * return equal results exactly for equal keys. A memory hit does not call it. By default, a key identifies itself.
     */
    public CacheOptions withKeyMapper(UnaryOperator<Object> value) {
        Objects.requireNonNull(value, "keyMapper");
        return with(copy -> copy.keyMapper = value);
    }

    /** Returns the function that returns the value by which nodes identify a key. */
    public UnaryOperator<Object> keyMapper() {
        return values.keyMapper;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof CacheOptions that && values.byName().equals(that.values.byName()));
    }

    @Override
    public int hashCode() {
        return values.byName().hashCode();
    }

    @Override
    public String toString() {
        return "CacheOptions" + values.byName();
    }

    private CacheOptions with(Consumer<Values> change) {
        Values copy = values.copy();
        change.accept(copy);
        return new CacheOptions(copy);
    }

    private static void requireDuration(String name, Duration value, Duration min) {
        Objects.requireNonNull(value, name);
        if (value.compareTo(min) < 0 || value.compareTo(MAX_DURATION) > 0) {
            throw new IllegalArgumentException(
                    name + " must be from " + Text.of(min) + " to ten years, but is " + Text.of(value));
        }
    }

    private static void requireFraction(String name, double value) {
        if (!(value >= 0 && value < 1)) {
            throw new IllegalArgumentException(name + " must be from 0 to below 1, but is " + value);
        }
    }

    private static final class Values {

        Duration timeToLive = Duration.ofMinutes(10);
        double jitter = 0.1;
        long maximumSize = 10_000;
        Duration maxStale = Duration.ofSeconds(10);
        Duration negativeTimeToLive = Duration.ofMinutes(1);
        double refreshAhead = 0;
        Duration staleIfError = Duration.ZERO;
        Duration softTimeout = Duration.ZERO;
        Duration hardTimeout = Duration.ZERO;
        Duration loadWait = Duration.ofSeconds(1);
        Duration reloadInterval = Duration.ofMillis(10);
        Duration settlingTime = Duration.ofSeconds(10);
        Duration settlingTimeToLive = Duration.ofSeconds(1);
        int maxValueBytes = Limits.DEFAULT_MAX_PAYLOAD_BYTES;

        @Nullable
        Boolean copyValues;

        FeedLossPolicy feedLossPolicy = FeedLossPolicy.BYPASS_MEMORY;
        UnaryOperator<Object> keyMapper = UnaryOperator.identity();

        Values copy() {
            Values copy = new Values();
            copy.timeToLive = timeToLive;
            copy.jitter = jitter;
            copy.maximumSize = maximumSize;
            copy.maxStale = maxStale;
            copy.negativeTimeToLive = negativeTimeToLive;
            copy.refreshAhead = refreshAhead;
            copy.staleIfError = staleIfError;
            copy.softTimeout = softTimeout;
            copy.hardTimeout = hardTimeout;
            copy.loadWait = loadWait;
            copy.reloadInterval = reloadInterval;
            copy.settlingTime = settlingTime;
            copy.settlingTimeToLive = settlingTimeToLive;
            copy.maxValueBytes = maxValueBytes;
            copy.copyValues = copyValues;
            copy.feedLossPolicy = feedLossPolicy;
            copy.keyMapper = keyMapper;
            return copy;
        }

        Map<String, Object> byName() {
            Map<String, Object> all = new LinkedHashMap<>();
            all.put("timeToLive", timeToLive);
            all.put("jitter", jitter);
            all.put("maximumSize", maximumSize);
            all.put("maxStale", maxStale);
            all.put("negativeTimeToLive", negativeTimeToLive);
            all.put("refreshAhead", refreshAhead);
            all.put("staleIfError", staleIfError);
            all.put("softTimeout", softTimeout);
            all.put("hardTimeout", hardTimeout);
            all.put("loadWait", loadWait);
            all.put("reloadInterval", reloadInterval);
            all.put("settlingTime", settlingTime);
            all.put("settlingTimeToLive", settlingTimeToLive);
            all.put("maxValueBytes", maxValueBytes);
            all.put("copyValues", copyValues == null ? "if mutable" : copyValues);
            all.put("feedLossPolicy", feedLossPolicy);
            all.put("keyMapper", keyMapper);
            return all;
        }
    }
}
