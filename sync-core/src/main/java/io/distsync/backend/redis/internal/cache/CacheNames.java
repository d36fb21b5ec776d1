package io.distsync.backend.redis.internal.cache;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.distsync.backend.CacheStore.Address;
import io.lettuce.core.cluster.SlotHash;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The Redis keys of caches. A stripe is {@code PREFIXcache:{TAG}}, and its entries append {@code :CACHE#ID}. Redis uses
 * only the first hash tag of a key, so braces in an id have no effect.
 */
public final class CacheNames {

    /** Part of the stored format. Each stripe has a slot in its own 256th of the slot range. */
    public static final int STRIPES = 256;

    private final String[] names = new String[STRIPES];
    private final int[] slots = new int[STRIPES];
    private final Map<String, Integer> stripesByName = new HashMap<>();

    /** @param database the database number; names include it, because all databases share the channels */
    public CacheNames(String prefix, int database) {
        for (int i = 0; stripesByName.size() < STRIPES; i++) {
            String tag = Integer.toString(i, Character.MAX_RADIX);
            int slot = SlotHash.getSlot(tag);
            int stripe = slot / (SlotHash.SLOT_COUNT / STRIPES);
            if (names[stripe] == null) {
                names[stripe] = prefix + "cache:" + (database == 0 ? "" : database + ":") + "{" + tag + "}";
                slots[stripe] = slot;
                stripesByName.put(names[stripe], stripe);
            }
        }
    }

    int slot(int stripe) {
        return slots[stripe];
    }

    /** Returns the key of a stripe, which is also its channel. */
    public byte[] stripe(int stripe) {
        return names[stripe].getBytes(US_ASCII);
    }

    int stripeOf(String channel) {
        return Objects.requireNonNull(stripesByName.get(channel), channel);
    }

    /** Returns the keys of {@code cache.lua} for an operation on whole stripes. */
    byte[][] keys(List<Integer> stripes) {
        return stripes.stream()
                .flatMap(stripe -> Stream.of(stripe(stripe), floors(stripe)))
                .toArray(byte[][]::new);
    }

    /** Returns the keys of {@code cache.lua} for an operation on an entry. */
    byte[][] keys(Address entry) {
        return new byte[][] {stripe(entry.stripe()), floors(entry.stripe()), entry(entry)};
    }

    /** Returns the keys of {@code cache-write.lua}: the common stripe, followed by the entries. */
    byte[][] writeKeys(List<Address> entries) {
        byte[][] keys = new byte[entries.size() + 1][];
        keys[0] = stripe(entries.get(0).stripe());
        for (int i = 0; i < entries.size(); i++) {
            keys[i + 1] = entry(entries.get(i));
        }
        return keys;
    }

    private byte[] floors(int stripe) {
        return (names[stripe] + ":floors").getBytes(US_ASCII);
    }

    private byte[] entry(Address entry) {
        return (names[entry.stripe()] + ":" + entry.cache() + "#" + entry.id()).getBytes(US_ASCII);
    }

    /** Parses the key of an entry, or returns {@code null} if it is malformed. */
    @Nullable
    Address parse(int stripe, String key) {
        int start = names[stripe].length() + 1;
        int separator = key.indexOf('#', start);
        return separator < 0
                ? null
                : new Address(key.substring(start, separator), stripe, key.substring(separator + 1));
    }
}
