package io.distsync.backend.support;

import io.distsync.backend.Check;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Payload;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A minimal model of a topic store: a sorted map without log, request ids or sweeps. It evaluates each commit on a
 * copy, and it takes versions from the store under test.
 */
final class TopicStoreModel {

    /**
     * An entry. A due entry counts as absent, even before the store expires it.
     *
     * @param version the version that the store assigned
     */
    record ModelEntry(String text, Version version, LeaseRule.@Nullable Set lease, long deadline) {}

    private final TreeMap<String, ModelEntry> cells = new TreeMap<>();
    private final Map<String, Version> fences = new HashMap<>();
    private long now;

    void advance(long millis) {
        now += millis;
    }

    long now() {
        return now;
    }

    @Nullable
    ModelEntry alive(String key) {
        ModelEntry cell = cells.get(key);
        return cell == null || isDue(cell) ? null : cell;
    }

    /** Returns the entry, even if it is due. */
    @Nullable
    ModelEntry any(String key) {
        return cells.get(key);
    }

    boolean isDue(ModelEntry cell) {
        return cell.deadline() <= now;
    }

    Map<String, ModelEntry> allAlive() {
        TreeMap<String, ModelEntry> alive = new TreeMap<>(cells);
        alive.values().removeIf(this::isDue);
        return alive;
    }

    void expired(String key) {
        cells.remove(key);
    }

    boolean keepAlive(String key, String id) {
        ModelEntry cell = alive(key);
        if (cell == null || cell.lease() == null || !cell.lease().id().equals(id)) {
            return false;
        }
        cells.put(key, leased(cell.text(), cell.version(), cell.lease()));
        return true;
    }

    List<Check> failing(List<Check> checks) {
        List<Check> failing = new ArrayList<>();
        for (Check check : checks) {
            boolean holds;
            if (check instanceof Check.VersionIs is) {
                ModelEntry cell = alive(is.key());
                holds = is.version().equals(cell == null ? Version.ABSENT : cell.version());
            } else if (check instanceof Check.Exists exists) {
                holds = alive(exists.key()) != null;
            } else {
                Check.Fence fence = (Check.Fence) check;
                Version highest = fences.getOrDefault(fence.name(), Version.ABSENT);
                holds = !highest.isNewerThan(fence.token());
            }
            if (!holds) {
                failing.add(check);
            }
        }
        return failing;
    }

    void raise(List<Check> checks) {
        for (Check check : checks) {
            if (check instanceof Check.Fence fence) {
                fences.merge(fence.name(), fence.token(), (a, b) -> a.isNewerThan(b) ? a : b);
            }
        }
    }

    /** Returns the effect of each mutation, or {@code null} if the store must reject the commit. */
    @Nullable
    List<Effect> predict(List<Mutation> mutations) {
        Map<String, @Nullable String> texts = new HashMap<>();
        allAlive().forEach((key, cell) -> texts.put(key, cell.text()));
        List<Effect> effects = new ArrayList<>();
        for (Mutation mutation : mutations) {
            if (mutation instanceof Mutation.Put put) {
                texts.put(put.key(), text(put.payload()));
                effects.add(new Effect(put.key(), text(put.payload()), true));
            } else if (mutation instanceof Mutation.Delete delete) {
                boolean present = texts.remove(delete.key()) != null;
                effects.add(new Effect(delete.key(), null, present));
            } else if (mutation instanceof Mutation.Add add) {
                String sum = sum(texts.get(add.key()), add.delta());
                if (sum == null) {
                    return null;
                }
                texts.put(add.key(), sum);
                effects.add(new Effect(add.key(), sum, true));
            } else {
                Mutation.PutSequential put = (Mutation.PutSequential) mutation;
                effects.add(new Effect(put.prefix(), text(put.payload()), true));
            }
        }
        return effects;
    }

    /** The effect of a mutation. A null text is a removal. The key of a sequential put is its prefix. */
    record Effect(String key, @Nullable String text, boolean hasEffect) {}

    /** Applies the write of a mutation. */
    void write(String key, String text, Version version, LeaseRule rule) {
        ModelEntry before = alive(key);
        if (rule instanceof LeaseRule.Set set) {
            cells.put(key, leased(text, version, set));
        } else if (rule instanceof LeaseRule.Keep && before != null) {
            cells.put(key, new ModelEntry(text, version, before.lease(), before.deadline()));
        } else {
            cells.put(key, new ModelEntry(text, version, null, Long.MAX_VALUE));
        }
    }

    void remove(String key) {
        cells.remove(key);
    }

    private ModelEntry leased(String text, Version version, LeaseRule.Set lease) {
        return new ModelEntry(text, version, lease, now + lease.ttlMillis());
    }

    private static @Nullable String sum(@Nullable String text, long delta) {
        try {
            long sum = Math.addExact(text == null ? 0 : Long.parseLong(text), delta);
            return sum > Limits.MAX_INTEGER || sum < -Limits.MAX_INTEGER ? null : String.valueOf(sum);
        } catch (NumberFormatException | ArithmeticException e) {
            return null;
        }
    }

    static String text(Payload payload) {
        return new String(payload.bytes(), StandardCharsets.UTF_8);
    }
}
